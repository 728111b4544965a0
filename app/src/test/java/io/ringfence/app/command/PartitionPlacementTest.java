package io.ringfence.app.command;

import static io.ringfence.Eventually.await;
import static io.ringfence.TestMember.TIMEOUT;
import static io.ringfence.TestMember.done;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.ConfigValueFactory;
import io.ringfence.Ledger;
import io.ringfence.LedgerHosts;
import io.ringfence.Readiness;
import io.ringfence.TestSettings;
import io.ringfence.api.PartitionedClient;
import io.ringfence.api.RingfenceClient;
import io.ringfence.api.internal.Internals;
import io.ringfence.app.internal.support.Exit;
import io.ringfence.http.HttpListening;
import io.ringfence.http.OperatorHttp;
import io.ringfence.internal.node.partition.PartitionsView;
import io.ringfence.internal.replica.memory.NodeHeap;
import io.ringfence.protocol.ServingState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Four partitions grow from one node to four, in the zones a, a, b and c. */
@Tag("ci")
@Order(2)
class PartitionPlacementTest {
    private static final Map<String, String> ZONES =
            Map.of("r1", "a", "r2", "a", "r3", "b", "r4", "c");

    private final Terminal terminal = new Terminal();
    private final Map<String, OperatorHttp> servers = new TreeMap<>();

    @TempDir Path root;
    private LedgerHosts hosts;

    @AfterEach
    void stop() {
        servers.values().forEach(OperatorHttp::close);
        hosts.close();
    }

    @Test
    void partitionsGrowSpreadAndServeWithoutTheTable() throws InterruptedException {
        hosts = new LedgerHosts(root, 4, "r1");
        start("r1");
        LedgerHosts.transfer(hosts.client("r1"), 20);
        awaitOutput("partitions", "no node may fail, because a spare replica takes three nodes");

        growToThreeNodes();
        aThirdZoneGetsAVote();
        succeed("transfer --to r3");
        assertThat(terminal.out()).contains("ledger-0: r3 leads", "ledger-3: r3 leads");
        aDrainWaitsForRoomForTheLargePartition();
        transferredLeadersHaveStayed();
        hosts.awaitArrived("r1", 20);
        twoNodesServeWhatTheyHold();
    }

    private void growToThreeNodes() throws InterruptedException {
        start("r2");
        start("r3");
        fillHeap("r3", 13);
        await(() -> assertThat(view("r1").up()).hasSize(3));
        succeed("member add r2 r3");

        awaitOutput("partitions", "growing to three replicas", "MB of heap, and r3 has");
        awaitOutput("partitions --json", "degraded");
        awaitVoters("r1", "r2", "r3");

        fillHeap("r3", 5);
        awaitOutput("partitions", "4 of 4 partitions serve, any 1 node may fail");
    }

    private void aThirdZoneGetsAVote() throws InterruptedException {
        start("r4");
        succeed("member add r4");

        awaitVoters("r1", "r3", "r4");
        awaitSettled(2, 2);
        // A hand-over that is under way could undo the transfer that follows.
        await(() -> assertThat(leaders()).hasSameElementsAs(ZONES.keySet()));
    }

    /**
     * Only r1 lacks the partitions of r2. Its buffers for one more replica take 1 % of its heap.
     */
    private void aDrainWaitsForRoomForTheLargePartition() {
        long percentBytes = Runtime.getRuntime().maxMemory() / 100;
        int spare = 1 + (int) (10_000_000 / percentBytes);
        int large = partitionOn("r2");
        String text = "x".repeat(200_000);
        for (int n = 0; n < spare * percentBytes * 3 / 10 / text.length(); n++) {
            var note = new Ledger.Note(hosts.account("n" + n + "-", large), text);
            done(hosts.client("r1").submit(note, TIMEOUT));
        }
        fillHeap("r1", 13 - spare);
        await(() -> assertThat(ZONES.keySet()).noneMatch(n -> view(n).room().fits("r1", large)));

        Terminal draining = new Terminal();
        CompletableFuture<Integer> drain =
                CompletableFuture.supplyAsync(() -> run(draining, "drain r2"));
        String waits = "replicas left on r2: 1; ledger-" + large + " waits for room: needs ";
        await(() -> assertThat(draining.err()).contains(waits));
        awaitOutput(
                "partitions", "wait for a node with more free heap or disk space: 1", "and r1 has");

        succeed("drain r2 --cancel");
        assertThat(drain.join()).isEqualTo(Exit.REJECTED);
        awaitSettled(2, 2);
    }

    /** Left alone, each node leads one partition. */
    private void transferredLeadersHaveStayed() {
        await(() -> assertThat(leaders()).containsOnly("r3"));

        succeed("transfer --from r3");
        await(() -> assertThat(leaders()).hasSize(4).doesNotContain("r3"));
        assertThat(run(terminal, "transfer --to r9")).isEqualTo(Exit.REJECTED);
        assertThat(terminal.err()).contains("the nodes are r1, r2, r3, r4");
    }

    /** Of the table's voters, only r3 returns. */
    private void twoNodesServeWhatTheyHold() throws InterruptedException {
        var read = new Ledger.Read(hosts.account("a", partitionOn("r2")));
        servers.values().forEach(OperatorHttp::close);
        servers.clear();
        hosts.crashAll();
        hosts.seedWith("r2");
        start("r2");
        start("r3");

        for (String node : List.of("r2", "r3")) {
            awaitStatus(node, "/health/ready", 200);
            awaitStatus(node, "/groups/ledger/health/serving", 200);
            done(hosts.client(node).query(read, TIMEOUT));
        }
        assertThat(hosts.host("r3").groups().get(0).serving())
                .isInstanceOf(ServingState.NotServing.class);
        // A node may be ready before the second partition has its majority, and then waits for it.
        await(
                () ->
                        assertThat(hosts.host("r3").readiness().toCompletableFuture().join())
                                .isEqualTo(new Readiness(true, "2 of 4 partitions serve")));
        assertAServiceIsAnswered(read);
    }

    private void assertAServiceIsAnswered(Ledger.Read read) {
        ActorSystem<Void> service =
                ActorSystem.create(
                        Behaviors.empty(),
                        "ringfence",
                        TestSettings.service("service")
                                .withValue(
                                        "akka.cluster.seed-nodes",
                                        ConfigValueFactory.fromIterable(hosts.seeds())));
        try {
            PartitionedClient<Ledger.Command, Ledger.Totals> client =
                    RingfenceClient.get(service)
                            .partitioned("ledger", hosts.machine.codec(), Ledger.Command::account);
            done(client.submit(new Ledger.Note(read.account(), "x"), TIMEOUT));
        } finally {
            CoordinatedShutdown.get(service)
                    .runAll(CoordinatedShutdown.unknownReason())
                    .toCompletableFuture()
                    .join();
        }
    }

    private void start(String node) throws InterruptedException {
        String settings =
                "ringfence { heap.full = 14%, join = on, zone = " + ZONES.get(node) + " }";
        var listening = new HttpListening("127.0.0.1", 0, Optional.empty(), Optional.empty());
        servers.put(node, OperatorHttp.start(hosts.start(node, settings), listening));
        fillHeap(node, 5);
    }

    private void fillHeap(String node, int percent) {
        NodeHeap.of(hosts.host(node).system()).assumePercent(percent);
    }

    private PartitionsView view(String node) {
        return Internals.of(hosts.client(node)).current().orElseThrow().view();
    }

    private List<String> leaders() {
        PartitionsView view = view("r1");
        return view.partitions().boxed().flatMap(p -> view.leader(p).stream()).toList();
    }

    private int partitionOn(String node) {
        PartitionsView view = view("r1");
        return view.partitions()
                .filter(p -> view.table().rows().get(p).involves(node))
                .min()
                .orElseThrow();
    }

    private void awaitSettled(int onR1, int onR2) {
        await(
                () -> {
                    PartitionsView view = view("r1");
                    assertThat(List.of(view.left("r1"), view.left("r2")))
                            .containsExactly(onR1, onR2);
                    assertThat(view.moves() + view.degraded()).isZero();
                });
    }

    private void awaitVoters(String... voters) {
        var table = Internals.of(hosts.host("r1").groups().get(0)).current().orElseThrow();
        await(
                () ->
                        assertThat(done(table.members(TIMEOUT)).voters().keySet())
                                .map(Object::toString)
                                .containsExactly(voters));
    }

    private int run(Terminal in, String line) {
        String url = servers.get("r1").urlAt("127.0.0.1");
        return in.run(
                Map.of("RINGFENCE_URL", url, "RINGFENCE_TIMEOUT", "30s"), line.split(" ", -1));
    }

    private void succeed(String line) {
        assertThat(run(terminal, line)).as(terminal::err).isZero();
    }

    private void awaitOutput(String line, String... parts) {
        await(
                () -> {
                    succeed(line);
                    assertThat(terminal.out()).contains(parts);
                });
    }

    private void awaitStatus(String node, String path, int status) {
        URI uri = URI.create(servers.get(node).urlAt("127.0.0.1") + path);
        await(() -> assertThat(statusOf(uri)).as(uri.toString()).isEqualTo(status));
    }

    private static int statusOf(URI uri) {
        try {
            return ((HttpURLConnection) uri.toURL().openConnection()).getResponseCode();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
