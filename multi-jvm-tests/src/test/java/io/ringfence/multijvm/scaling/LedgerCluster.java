package io.ringfence.multijvm.scaling;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.Ledger;
import io.ringfence.Ledger.Totals;
import io.ringfence.multijvm.harness.Application;
import io.ringfence.multijvm.harness.Await;
import io.ringfence.multijvm.harness.ClusterPlan;
import io.ringfence.multijvm.harness.Login;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.Report;
import io.ringfence.multijvm.harness.SampleCluster;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.multijvm.harness.load.Workers;
import io.ringfence.sample.LedgerNode;
import io.ringfence.sample.SampleNode;
import java.net.URI;
import java.nio.file.Path;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.stream.StreamSupport;

/** Nodes of {@link LedgerNode}, and what an operator does with them. */
final class LedgerCluster extends SampleCluster implements AutoCloseable {
    private static final String STORED =
            "SELECT persistence_id FROM event_journal UNION SELECT persistence_id FROM snapshot"
                    + " UNION SELECT persistence_id FROM ringfence_chunk";

    private final List<String> initial;

    private final Application application;

    /** Requests go to the first of the nodes, so it has to run. */
    LedgerCluster(String name, int partitions, String... nodes) {
        super(
                TestCluster.prepare(
                        new ClusterPlan(
                                        name,
                                        List.of(nodes),
                                        List.of(),
                                        "default",
                                        List.of(),
                                        List.of(),
                                        false,
                                        Map.of())
                                .withJvm("-D" + SampleNode.VOTERS + "=" + String.join(",", nodes))),
                "ledger",
                partitions);
        this.initial = List.of(nodes);
        Application own =
                Application.of(
                        LedgerNode.class,
                        node -> arguments(node, node.dataDirectory(), Optional.empty()));
        Path ledger =
                Path.of(
                        URI.create(
                                Ledger.class
                                        .getProtectionDomain()
                                        .getCodeSource()
                                        .getLocation()
                                        .toString()));
        this.application =
                new Application(own.jar(), List.of(own.classes().get(0), ledger), own.words());
    }

    /** The application with other classes of the ledger, on that build of Ringfence. */
    Application release(Path jar, Path ledger) {
        return new Application(
                jar, List.of(application.classes().get(0), ledger), application.words());
    }

    void startAll() {
        initial.forEach(this::start);
        awaitEven(initial.size());
    }

    void start(String node) {
        cluster.start(
                node,
                application,
                "-Dringfence.join=" + !initial.contains(node),
                "-Dledger.relaxed-turns=" + (Await.RELAXED ? Workers.RELAXED_INTERVALS : 1));
    }

    void add(String node) {
        cluster.add(node);
        start(node);
        run("member", "add", node);
    }

    void remove(String node) {
        run("member", "remove", node);
        if (cluster.node(node).isRunning()) cluster.kill(node);
        cluster.forget(node);
    }

    static List<JsonNode> items(JsonNode array) {
        return StreamSupport.stream(array.spliterator(), false).toList();
    }

    JsonNode placement() {
        return gateway().get("/v1/partitions");
    }

    /** The rows with a move. */
    List<JsonNode> moving() {
        return items(placement().path("partitions")).stream()
                .filter(row -> row.path("move").isObject())
                .toList();
    }

    /** Waits until that many nodes have equal shares of the replicas and of the leaders. */
    void awaitEven(int count) {
        cluster.await(count + " nodes have even shares", () -> isEven(count));
    }

    boolean isEven(int count) {
        JsonNode now = placement();
        List<JsonNode> hosts =
                items(now.path("nodes")).stream()
                        .filter(node -> node.path("replicas").asInt() > 0)
                        .toList();
        return now.path("health").path("state").asText().equals("healthy")
                && hosts.size() == count
                && isEven(hosts, "replicas", Math.min(3, initial.size()) * partitions())
                && isEven(hosts, "leaders", partitions());
    }

    private static boolean isEven(List<JsonNode> hosts, String field, int total) {
        IntSummaryStatistics all =
                hosts.stream().mapToInt(node -> node.path(field).asInt()).summaryStatistics();
        return all.getSum() == total && all.getMax() - all.getMin() <= 1;
    }

    /** Waits until the node's database has rows of exactly the partitions that it hosts. */
    void awaitRowsFreed(String node) {
        Set<String> hosted = new TreeSet<>(Set.of("ringfence|ledger|" + node));
        for (JsonNode row : placement().path("partitions")) {
            if (items(row.path("nodes")).stream().anyMatch(each -> each.asText().equals(node))) {
                hosted.add("ringfence|" + row.path("name").asText() + "|" + node);
            }
        }
        Login database = Login.to(cluster.node(node));
        cluster.await(
                node + " stores only " + hosted,
                () -> hosted.equals(new TreeSet<>(database.column(STORED))));
    }

    long liveMebibytes(String node) {
        return ask(cluster.node(node), "heap").asLong() >> 20;
    }

    /** Waits for further transfers, and returns how many were done. */
    long awaitTransfers() {
        LongSupplier done = () -> ask(gateway(), "done").asLong();
        long before = done.getAsLong();
        cluster.await("transfers are done", () -> done.getAsLong() >= before + 25);
        return done.getAsLong();
    }

    /** Stops the clients, and checks that each of their transfers has arrived once. */
    void haltAndCheck() {
        long[] outcomes = numbers(gateway(), "halt");
        Totals totals = awaitExact();
        assertThat(totals.sent()).isBetween(outcomes[0], outcomes[0] + outcomes[1]);
        Report.line(
                "%d transfers arrived once and in order; %d outcomes were unknown",
                totals.sent(), outcomes[1]);
    }

    /** Waits until no transfer is in flight. */
    Totals awaitExact() {
        return awaitExact(0);
    }

    /** The same while that many transfers of one cent are parked. */
    Totals awaitExact(int parked) {
        cluster.await(
                "all transfers have arrived",
                () -> {
                    Totals now = totals();
                    return now.received() + parked >= now.sent();
                });
        Totals totals = totals();
        assertThat(totals).isEqualTo(new Totals(-parked, totals.sent(), totals.sent() - parked, 0));
        return totals;
    }

    private Totals totals() {
        long[] all = numbers(gateway(), "totals");
        return new Totals(all[0], all[1], all[2], all[3]);
    }

    long[] numbers(Node node, String verb) {
        return items(ask(node, verb)).stream().mapToLong(JsonNode::asLong).toArray();
    }

    @Override
    public void close() {
        cluster.close();
    }
}
