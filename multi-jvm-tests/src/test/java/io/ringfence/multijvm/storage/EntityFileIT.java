package io.ringfence.multijvm.storage;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.multijvm.harness.Answer;
import io.ringfence.multijvm.harness.Application;
import io.ringfence.multijvm.harness.Await;
import io.ringfence.multijvm.harness.ClusterPlan;
import io.ringfence.multijvm.harness.Login;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.NodeClient;
import io.ringfence.multijvm.harness.Ports;
import io.ringfence.multijvm.harness.ReplicaView;
import io.ringfence.multijvm.harness.Report;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.multijvm.harness.history.Call;
import io.ringfence.multijvm.harness.history.Checker;
import io.ringfence.multijvm.harness.history.History;
import io.ringfence.multijvm.harness.history.Result;
import io.ringfence.multijvm.harness.load.Recorder;
import io.ringfence.multijvm.harness.load.Workers;
import io.ringfence.sample.CounterEntities;
import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Entity files are damaged, left incomplete, deleted and wiped under load. Each node leads after
 * its fault, so that its file answers the clients. A request may fail only if its node is killed.
 */
class EntityFileIT {
    private static final String PARTITION = "counters-0";
    private static final Path WRONG = Path.of("target", "histories", "EntityFileIT.txt");
    private static final ClusterPlan PLAN =
            ClusterPlan.three("entity-files")
                    .patient()
                    .withJvm(
                            "-Dringfence.snapshots.every-entries=0",
                            "-Dringfence.snapshots.every-size=0",
                            "-Dringfence.snapshots.tail-entries=50",
                            "-Dsun.net.httpserver.nodelay=true");

    private final Map<String, Integer> ports =
            Map.of("r1", Ports.free(), "r2", Ports.free(), "r3", Ports.free());
    private final Application application =
            Application.of(
                    CounterEntities.class,
                    node ->
                            List.of(
                                    node.dataDirectory(),
                                    node.httpPort(),
                                    ports.get(node.replica())));
    private final Recorder recorder = new Recorder();
    private final Workers load = new Workers();
    private TestCluster cluster;

    @Test
    void noFaultOfAnEntityFileReachesAClient() throws IOException {
        try (TestCluster started = TestCluster.start(PLAN, application, application, application);
                load) {
            cluster = started;
            post(leader(), "/fill").done();
            assertThat(Login.to(leader()).column("SELECT event_ser_manifest FROM event_journal"))
                    .as("restarts replay compressed rows")
                    .contains("E8:EntriesAppended");
            snapshot();
            load.start(4, Duration.ofMillis(80), this::request);

            damagePages(leader());
            killWhileItWritesAFile(leader());
            killAfterASnapshot(leader());
            deleteTheFile(follower());
            wipe(follower());

            load.stop();
            snapshot();
            checkHistory();
            assertThat(cluster.nodes()).noneMatch(node -> node.hasLogged("CRITICAL"));
        }
    }

    private void damagePages(Node node) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(files(node).get(0), "rw")) {
            for (long at = file.length() / 10; at < file.length() * 9 / 10; at += 10_000) {
                file.seek(at);
                file.write('y');
            }
        }
        load.await(
                cluster,
                "the file is rebuilt",
                TestCluster.FORMING,
                () -> node.hasLogged("rebuilt the entity file"));
        serveFrom(node);
    }

    /** Repeats until the signal arrives in time. */
    private void killWhileItWritesAFile(Node node) {
        boolean incomplete = false;
        for (int attempt = 0; attempt < 5 && !incomplete; attempt++) {
            if (attempt > 0) snapshot();
            File old = files(node).get(0);
            long bytes = old.length();
            Await.done("a snapshot starts", partition(node)::snapshot);
            long deadline = System.nanoTime() + TestCluster.FAILOVER.toNanos();
            while (files(node).equals(List.of(old)) && System.nanoTime() - deadline < 0) {
                LockSupport.parkNanos(1_000_000);
            }
            node.kill();
            incomplete = files(node).stream().anyMatch(file -> file.length() < bytes * 9 / 10);
            restart(node);
        }
        assertThat(incomplete).as("the kill has left an incomplete file").isTrue();
    }

    private void killAfterASnapshot(Node node) {
        snapshot();
        node.kill();
        long built = builds(node);
        restart(node);
        assertThat(builds(node)).as("the file is opened, and not built").isEqualTo(built);
    }

    private void deleteTheFile(Node node) throws IOException {
        for (File file : files(node)) Files.delete(file.toPath());
        serveFrom(node);
        node.kill();
        restart(node);
        assertThat(files(node)).isNotEmpty();
    }

    private void wipe(Node node) {
        cluster.killAndWipe(node.replica());
        long built = builds(node);
        restart(node);
        assertThat(builds(node)).isGreaterThan(built);
    }

    private static long builds(Node node) {
        return node.linesWith("building the entity file")
                + node.linesWith("an entity file is damaged");
    }

    private void restart(Node node) {
        cluster.start(node.replica(), application);
        serveFrom(node);
    }

    private void serveFrom(Node node) {
        String to = "{\"to\":\"" + node.replica() + "\"}";
        cluster.await(
                node.replica() + " leads",
                () ->
                        is(node, ReplicaView::leads)
                                || partition(node).lead("transfer", to).isDone());
        load.awaitMore(cluster, 80, TestCluster.FORMING, recorder::answered);
    }

    /** Waits until each node has only that snapshot's file, whose name contains its digest. */
    private void snapshot() {
        long at = Await.done("a snapshot", () -> partition(leader()).snapshot());
        for (Node node : cluster.nodes()) {
            cluster.await(
                    node.replica() + " has the snapshot at " + at,
                    () -> is(node, view -> view.snapshotIndex() >= at));
        }
        cluster.await(
                "all nodes have the same file",
                () ->
                        cluster.nodes().stream()
                                        .flatMap(node -> files(node).stream())
                                        .map(File::getName)
                                        .distinct()
                                        .count()
                                == 1);
    }

    /** Half of the requests compete for three counters. The others mostly need the disk. */
    private void request(int worker, int number) {
        SplittableRandom random = new SplittableRandom((long) number << 16 | worker);
        String key =
                String.valueOf(random.nextInt(random.nextBoolean() ? 3 : CounterEntities.COUNT));
        Node node = cluster.nodes().get(random.nextInt(3));
        boolean adds = random.nextInt(3) > 0;
        recorder.keep(
                "c" + worker,
                key,
                adds ? new Call.Add(1) : new Call.Read(),
                () -> post(node, (adds ? "/add/" : "/read/") + key).map(EntityFileIT::total));
    }

    /** Ends the history with a read of each counter. */
    private void checkHistory() {
        Answer<JsonNode> totals = post(leader(), "/totals");
        assertThat(totals.done()).hasSize(CounterEntities.COUNT);
        IntStream.range(0, CounterEntities.COUNT)
                .forEach(
                        key ->
                                recorder.keep(
                                        "last",
                                        String.valueOf(key),
                                        new Call.Read(),
                                        () -> totals.map(all -> total(all.get(key)))));
        History history = recorder.history();
        Report.line("entities under faults of their files: %s", history.summary());
        history.verify(Checker.create(), WRONG);
    }

    private static Result total(JsonNode number) {
        return new Result.Total(number.longValue());
    }

    private Answer<JsonNode> post(Node node, String path) {
        return NodeClient.at(ports.get(node.replica()), node.client().access())
                .within(TestCluster.FORMING)
                .raw("POST", path, new byte[0]);
    }

    private Node leader() {
        List<Node> found = new ArrayList<>();
        cluster.await(
                "the partition has a leader",
                () ->
                        found.addAll(
                                cluster.nodes().stream()
                                        .filter(node -> is(node, ReplicaView::leads))
                                        .toList()));
        return found.get(0);
    }

    private Node follower() {
        return cluster.others(leader().replica()).get(0);
    }

    private static boolean is(Node node, Predicate<ReplicaView> condition) {
        Answer<ReplicaView> status = partition(node).status();
        return status.isDone() && condition.test(status.done());
    }

    private static NodeClient partition(Node node) {
        NodeClient all = node.client();
        return new NodeClient(
                all.base().resolve("/groups/" + PARTITION), all.within(), all.access());
    }

    private static List<File> files(Node node) {
        return List.of(node.dataDirectory().resolve("entities/" + PARTITION).toFile().listFiles());
    }
}
