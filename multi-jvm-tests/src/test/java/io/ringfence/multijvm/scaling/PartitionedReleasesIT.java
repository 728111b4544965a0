package io.ringfence.multijvm.scaling;

import static io.ringfence.multijvm.scaling.LedgerCluster.items;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.Ledger;
import io.ringfence.multijvm.harness.Application;
import io.ringfence.multijvm.harness.Await;
import io.ringfence.multijvm.harness.BuildsAhead;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.NodeProcess;
import io.ringfence.multijvm.harness.Report;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.multijvm.upgrades.ReleasedBuild;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/**
 * Four nodes with partitions are upgraded from the last release, while each of them sends
 * transfers. The earlier build leaves waiting messages, parked messages and dead letters. {@code
 * ActivationTest} rolls out a release of the application.
 */
class PartitionedReleasesIT {
    private static final int PARTITIONS = 4;
    private static final int RELEASED_FORMAT = 5;
    private static final int FORMAT = 6;

    private static final String PARKED = "messages.parked";

    /** What each node has to transfer before a rollout goes on. */
    private static final int TRANSFERS = 2;

    /** Between two transfers of a node. */
    private static final int PAUSE_MILLIS = 900;

    private final LedgerCluster ledger =
            new LedgerCluster("releases", PARTITIONS, "r1", "r2", "r3", "r4");
    private final TestCluster cluster = ledger.cluster;

    /** An account in each partition. */
    private final List<String> accounts = new ArrayList<>();

    private final Set<Node> transferring = new LinkedHashSet<>();
    private long transfers;
    private int parked;

    @BuildsAhead.Build
    static ReleasedBuild released() throws IOException {
        return ReleasedBuild.get();
    }

    @AfterEach
    void end() {
        ledger.close();
    }

    @Test
    @DisplayName(
            "E13 partitions are upgraded with their builders and initial values, and refuse a"
                    + " release without a field: no transfer fails, and no dead letter is lost")
    void noReleaseStopsATransfer() throws IOException {
        Path earlierJar = released().jar();
        Path jar = NodeProcess.jar();
        Application earlier = ledger.release(earlierJar, LedgerRelease.FIRST.compile(earlierJar));
        Application first = earlier.withJar(jar);
        Application withoutText = ledger.release(jar, LedgerRelease.WITHOUT_TEXT.compile(jar));
        String template = NodeProcess.databaseTemplate();
        try {
            cluster.nodes().forEach(node -> cluster.start(node.replica(), earlier, template));
            pause("the earlier build runs");
            findAccounts();
            leaveDeadLetters();
            snapshot();
            leaveDeadLetters();
            List<String> givenUp = attempts();
            upgradeRingfence(first);
            retryDeadLetters(givenUp);
            assertRefused("r4", withoutText);
            assertNothingWasLost();
        } catch (RuntimeException | AssertionError e) {
            throw cluster.withLogs(e);
        }
    }

    /** Parks one more message, and gives up one more event. */
    private void leaveDeadLetters() {
        parked++;
        send(accounts.get(0), "x" + parked);
        send(accounts.get(0), "y" + parked);
        awaitDeadLetters(parked);
    }

    private void snapshot() {
        for (int partition = 0; partition < PARTITIONS; partition++) {
            request(hostOf(partition), "POST", "/groups/ledger-" + partition + "/v1/snapshot");
        }
    }

    /** An event is delivered with the key, the time and the content that it had before. */
    private void retryDeadLetters(List<String> givenUp) {
        awaitDeadLetters(parked);
        assertThat(attempts()).isEqualTo(givenUp);
        cluster.nodes().forEach(node -> ledger.ask(node, "repair"));
        for (String outbox : List.of(PARKED, Ledger.CREDITS)) {
            request(
                    ledger.gateway(),
                    "POST",
                    "/v1/outboxes/" + outbox + "/dead-letters/retry?all=true");
        }
        cluster.await(
                "the events are delivered", () -> attempts().size() >= givenUp.size() + parked);
        List<String> later = new ArrayList<>(attempts());
        givenUp.forEach(later::remove);
        assertThat(later).hasSameElementsAs(givenUp);
        awaitDeadLetters(0);
    }

    /** Each attempt of any build to deliver an event. */
    private List<String> attempts() {
        return cluster.nodes().stream()
                .flatMap(node -> node.process().output().stream())
                .filter(line -> line.startsWith("attempted "))
                .toList();
    }

    private void awaitDeadLetters(int count) {
        cluster.await(
                "both outboxes have " + count + " dead letters",
                () -> deadLetters(PARKED) == count && deadLetters(Ledger.CREDITS) == count);
    }

    /** The earlier build has no route for the outboxes of all partitions. */
    private int deadLetters(String outbox) {
        return IntStream.range(0, PARTITIONS)
                .mapToObj(
                        partition ->
                                request(
                                        hostOf(partition),
                                        "GET",
                                        "/groups/ledger-" + partition + "/v1/outboxes"))
                .flatMap(response -> items(response.path("outboxes")).stream())
                .filter(each -> each.path("name").asText().equals(outbox))
                .mapToInt(each -> each.path("deadLetters").asInt())
                .sum();
    }

    /** While two nodes are down, messages wait, and pass from an earlier leader to a later one. */
    private void upgradeRingfence(Application first) {
        ledger.ask(ledger.gateway(), "note", accounts.get(0));
        replace("r1", first);
        List<Integer> unserved = partitionsOn("r3", "r4");
        assertThat(unserved).isNotEmpty();
        stop("r3");
        stop("r4");
        int sender = partitionsOn("r1", "r2").get(0);
        lead("r2", sender);
        for (int receiver : unserved) send(accounts.get(sender), accounts.get(receiver));
        lead("r1", sender);
        cluster.await(
                "messages wait at the upgraded leader",
                () -> row(sender).at("/messages/waiting").asInt() >= unserved.size());
        cluster.start("r3", first);
        cluster.start("r4", first);
        pause("three nodes have this build");
        awaitFormat(RELEASED_FORMAT);
        // The replicas of both builds compare their digests.
        snapshot();
        pause("both builds have taken snapshots");

        replace("r2", first);
        awaitFormat(FORMAT);
        // A start is refused by the node's own log, so the shape has to have arrived there.
        cluster.await(
                "r4 has stored the shape",
                () -> cluster.node("r4").get("/v1/status").at("/rules/format").asInt() == FORMAT);
    }

    private void assertRefused(String replica, Application release) {
        stop(replica);
        cluster.start(replica, release);
        NodeProcess refused = cluster.node(replica).process();
        assertThat(refused.exitCode(TestCluster.FORMING)).isOne();
        assertThat(String.join("\n", refused.errorOutput()))
                .contains("the field Noted.text was removed or renamed: keep it", "retired()")
                .contains("the field Credited.cents was removed or renamed")
                .contains("the field Debited.cents has gained an initial value");
        awaitTransfers();
    }

    private void assertNothingWasLost() {
        List.copyOf(transferring).forEach(this::haltTransfers);
        assertThat(ledger.awaitExact().sent()).isEqualTo(transfers);
        for (Node node : cluster.nodes()) {
            assertThat(node.process().output())
                    .noneMatch(line -> line.contains("needs a later release"))
                    .noneMatch(line -> line.contains("CRITICAL"));
        }
    }

    private void replace(String replica, Application release) {
        stop(replica);
        cluster.start(replica, release);
        pause(replica + " is replaced");
    }

    private void stop(String replica) {
        haltTransfers(cluster.node(replica));
        cluster.stop(replica);
    }

    /** No replica has halted, all nodes transfer, and each message arrives before the next step. */
    private void pause(String step) {
        for (Node node : cluster.nodes()) {
            cluster.await(
                    node.replica() + " is ready",
                    () -> node.get("/health/ready").path("ready").asBoolean());
        }
        cluster.await(
                "all replicas are sound",
                () ->
                        ledger.placement()
                                .at("/health/summary")
                                .asText()
                                .contains("any 1 node may fail"));
        cluster.nodes().forEach(this::startTransfers);
        awaitTransfers();
        cluster.nodes().forEach(this::haltTransfers);
        assertThat(ledger.awaitExact(parked).sent()).isEqualTo(transfers);
        Report.line("%s, after %d transfers", step, transfers);
        cluster.nodes().forEach(this::startTransfers);
    }

    private void startTransfers(Node node) {
        if (transferring.add(node)) ledger.ask(node, "transfer", 1, PAUSE_MILLIS);
    }

    private void awaitTransfers() {
        Map<Node, Long> wanted = new LinkedHashMap<>();
        for (Node node : transferring) wanted.put(node, done(node) + TRANSFERS);
        wanted.forEach(
                (node, count) ->
                        cluster.await(node.replica() + " transfers", () -> done(node) >= count));
    }

    private long done(Node node) {
        return ledger.ask(node, "done").asLong();
    }

    private void haltTransfers(Node node) {
        transferring.remove(node);
        long[] outcomes = ledger.numbers(node, "halt");
        assertThat(outcomes).as("done, unknown and rejected at " + node.replica()).endsWith(0, 0);
        transfers += outcomes[0];
    }

    private void send(String from, String to) {
        ledger.ask(ledger.gateway(), "send", from, to);
        transfers++;
    }

    private void lead(String replica, int partition) {
        byte[] to = ("{\"to\":\"" + replica + "\"}").getBytes(StandardCharsets.UTF_8);
        String route = "/groups/ledger-" + partition + "/v1/leader/transfer";
        cluster.await(
                replica + " leads partition " + partition,
                () -> cluster.node(replica).client().raw("POST", route, to).isDone());
    }

    /** A partition reports nothing while its leader changes, and its format never falls. */
    private void awaitFormat(int format) {
        cluster.await(
                "all partitions have the data format " + format,
                () -> Set.copyOf(formats()).equals(Set.of(format)));
    }

    private List<Integer> formats() {
        return items(get("/v1/cluster").path("partitions")).stream()
                .map(partition -> partition.at("/rules/format").asInt())
                .toList();
    }

    private void findAccounts() {
        for (int n = 0; accounts.size() < PARTITIONS; n++) {
            if (get("/v1/partitions?key=a" + n).at("/partitions/0/partition").asInt()
                    == accounts.size()) accounts.add("a" + n);
        }
    }

    private List<Integer> partitionsOn(String... replicas) {
        return items(get("/v1/partitions").path("partitions")).stream()
                .filter(
                        row ->
                                items(row.path("nodes")).stream()
                                        .map(JsonNode::asText)
                                        .toList()
                                        .containsAll(List.of(replicas)))
                .map(row -> row.path("partition").asInt())
                .toList();
    }

    private Node hostOf(int partition) {
        return cluster.node(
                get("/v1/partitions").at("/partitions/" + partition + "/nodes/0").asText());
    }

    private JsonNode row(int partition) {
        return ledger.placement().path("partitions").path(partition);
    }

    private JsonNode get(String route) {
        return request(ledger.gateway(), "GET", route);
    }

    private static JsonNode request(Node node, String method, String route) {
        return Await.done(route, () -> node.client().raw(method, route, new byte[0]));
    }
}
