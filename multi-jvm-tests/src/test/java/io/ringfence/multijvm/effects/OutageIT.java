package io.ringfence.multijvm.effects;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.multijvm.harness.Application;
import io.ringfence.multijvm.harness.Await;
import io.ringfence.multijvm.harness.ClusterPlan;
import io.ringfence.multijvm.harness.Login;
import io.ringfence.multijvm.harness.Metrics;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.Report;
import io.ringfence.multijvm.harness.SampleCluster;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.sample.OwnDatabase;
import io.ringfence.sample.TallyNode;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A receiver and a database are down for {@code -Doutage.events}, through a leader's kill and a
 * wiped node. The three nodes have heaps of 256 MiB. Each decision has five events, unless {@code
 * -Doutage.events-per-decision} is set.
 */
@Tag("release")
class OutageIT {
    private static final long EVENTS = Long.getLong("outage.events", 5_000_000);
    private static final int PER_DECISION = Integer.getInteger("outage.events-per-decision", 5);
    private static final int PARTITIONS = Integer.getInteger("outage.partitions", 2);
    private static final int KEYS = 2_000;
    private static final Duration CATCHING_UP = Duration.ofMinutes(30);
    private static final Duration BETWEEN_REPORTS = Duration.ofSeconds(15);
    private static final List<String> CONSUMERS = List.of("broker", "counted", "table.tallies");

    /** Each entity's last number, if it has each earlier number once. */
    private static final String COUNTED =
            """
            SELECT key || ' ' || max(sequence) FROM counted GROUP BY key
            HAVING min(sequence) = 1 AND count(*) = max(sequence)
              AND count(DISTINCT sequence) = max(sequence)
            """;

    /** Each entity's last count, if each of its rows follows the one before. */
    private static final String HISTORY =
            """
            SELECT key || ' ' || max(count) FROM (
              SELECT key, gap, jsonb_array_length(events) AS events,
                coalesce((before->>'count')::bigint, 0) AS earlier,
                (after->>'count')::bigint AS count,
                %1$d * row_number() OVER (PARTITION BY key ORDER BY id) AS expected
              FROM tallies_history
            ) h GROUP BY key
            HAVING bool_and(coalesce(
              NOT gap AND events = %1$d AND count = expected AND earlier = count - %1$d, false))
            """
                    .formatted(PER_DECISION);

    private static final class Nodes extends SampleCluster {
        private final Login database;

        Nodes(TestCluster cluster, Login database) {
            super(cluster, "tallies", PARTITIONS);
            this.database = database;
        }

        void start(String replica) {
            cluster.start(
                    replica,
                    Application.of(
                            TallyNode.class,
                            node -> arguments(node, node.dataDirectory(), Optional.of(database))));
        }
    }

    private final long startNanos = System.nanoTime();
    private TestCluster cluster;
    private Nodes nodes;

    /** What each entity has replied last. */
    private long told;

    private long reportedNanos = startNanos;
    private long peakHeapBytes;

    @Test
    void consumersAndAHistoryAreExactAfterALongOutage() throws IOException, InterruptedException {
        try (TallyReceiver receiver = new TallyReceiver();
                TestCluster own = TestCluster.prepare(plan(receiver))) {
            cluster = own;
            Path directory = own.directory().resolve("reports");
            OwnDatabase server = new OwnDatabase(directory);
            try (server) {
                run(receiver, Login.to(directory));
            } catch (RuntimeException | AssertionError e) {
                throw cluster.withLogs(e);
            }
        }
    }

    private static ClusterPlan plan(TallyReceiver receiver) {
        return ClusterPlan.three("outage")
                .withProfile("default")
                .withJvm("-D" + TallyNode.RECEIVER + "=" + receiver.port());
    }

    private void run(TallyReceiver receiver, Login admin) {
        admin.run("CREATE DATABASE reports");
        String url = admin.url().replace("/ringfence", "/reports");
        Login reports = new Login(url, admin.user(), admin.password());
        reports.run("CREATE TABLE counted (key text, sequence bigint)");
        nodes = new Nodes(cluster, reports);
        cluster.nodes().forEach(node -> nodes.start(node.replica()));
        nodes.awaitServing();
        write();
        awaitCaughtUp();

        receiver.setDown(true);
        admin.run(
                "ALTER DATABASE reports ALLOW_CONNECTIONS false",
                "SELECT pg_terminate_backend(pid, 10000) FROM pg_stat_activity WHERE datname ="
                        + " 'reports'");
        String wiped = writeThroughFaults();
        // The records come from the copy that the wiped node has received.
        nodes.post("/v1/leader/transfer", "{\"to\":\"" + wiped + "\"}");
        cluster.await("all events wait", () -> waiting("broker") == (told - PER_DECISION) * KEYS);
        report("the outage ends, and " + wiped + " leads");
        receiver.setDown(false);
        admin.run("ALTER DATABASE reports ALLOW_CONNECTIONS true");
        awaitCaughtUp();

        compare(receiver, reports);
        nodes.compact();
        cluster.nodes().forEach(OutageIT::assertNoShortage);
        report("all is exact; the receiver got " + receiver.repeats() + " events twice");
    }

    /** Returns the wiped node. */
    private String writeThroughFaults() {
        long before = told * KEYS;
        writeUpTo(before + EVENTS / 3);
        String killed = nodes.leaderOf(0);
        nodes.avoid(killed);
        assertNoShortage(cluster.node(killed));
        writeDuring(() -> cluster.kill(killed));
        restart(killed);

        writeUpTo(before + 2 * EVENTS / 3);
        String wiped = cluster.others(killed).get(1).replica();
        assertNoShortage(cluster.node(wiped));
        writeDuring(() -> nodes.wipe(wiped));
        restart(wiped);
        writeUpTo(before + EVENTS);
        return wiped;
    }

    /** The writes go on until the node votes in each partition again. */
    private void restart(String replica) {
        report(replica + " is down");
        nodes.start(replica);
        Node node = cluster.node(replica);
        writeDuring(
                () -> {
                    cluster.await(replica + " votes", CATCHING_UP, () -> votes(node));
                    nodes.awaitServing();
                });
        report(replica + " is back");
    }

    private static boolean votes(Node node) {
        return IntStream.range(0, PARTITIONS)
                .mapToObj(p -> node.get("/groups/tallies-" + p + "/v1/status"))
                .map(status -> status.path("role").asText())
                .allMatch(List.of("leader", "follower")::contains);
    }

    private void writeDuring(Runnable fault) {
        write();
        CompletableFuture<Void> done = CompletableFuture.runAsync(fault);
        do {
            write();
        } while (!done.isDone());
        done.join();
    }

    private void writeUpTo(long events) {
        while (told * KEYS < events) {
            write();
            if (isReportDue()) report("writing");
        }
    }

    /** One decision of each entity. */
    private void write() {
        JsonNode replies = nodes.request(nodes.gateway(), "count", KEYS, PER_DECISION).done();
        told += PER_DECISION;
        assertThat(replies).hasSize(KEYS).map(JsonNode::asText).containsOnly(String.valueOf(told));
    }

    private long waiting(String consumer) {
        return nodes.ask(nodes.gateway(), "waiting", consumer).asLong();
    }

    private void awaitCaughtUp() {
        for (String consumer : CONSUMERS) {
            Await.untilLasting(
                    consumer + " has caught up",
                    CATCHING_UP,
                    () -> {
                        if (isReportDue()) report(waiting(consumer) + " wait for " + consumer);
                        return waiting(consumer) == 0;
                    },
                    cluster::describe);
            report(consumer + " has caught up");
        }
    }

    private void compare(TallyReceiver receiver, Login reports) {
        Map<String, Long> expected = new TreeMap<>();
        for (int key = 0; key < KEYS; key++) expected.put(String.valueOf(key), told);
        assertThat(receiver.flaw()).isEmpty();
        assertThat(receiver.last()).as("the receiver").isEqualTo(expected);
        String table = "SELECT key || ' ' || (state->>'count') FROM tallies";
        for (String query : List.of(COUNTED, HISTORY, table)) {
            Map<String, Long> found = new TreeMap<>();
            for (String row : reports.column(query)) {
                String[] words = row.split(" ", -1);
                found.put(words[0], Long.parseLong(words[1]));
            }
            assertThat(found).as(query).isEqualTo(expected);
        }
        assertThat(reports.column("SELECT count(*) FROM tallies_history"))
                .containsExactly(String.valueOf(told / PER_DECISION * KEYS));
    }

    /** A session repeats a command that is rejected as overloaded, so only a metric shows that. */
    private static void assertNoShortage(Node node) {
        Metrics metrics = metricsOf(node);
        assertThat(metrics.value("ringfence_heap_level")).isZero();
        assertThat(metrics.text().lines())
                .as("the rejections of " + node.replica())
                .noneMatch(
                        line -> line.matches("ringfence_rejected_total.*\"(overloaded|full)\".*"));
        for (String warning : List.of("the heap is filling up", "more heap", "OutOfMemoryError")) {
            assertThat(node.hasLogged(warning)).as(node.replica() + " logs " + warning).isFalse();
        }
    }

    private static Metrics metricsOf(Node node) {
        return new Metrics(Await.done("it has metrics", node.client()::metrics));
    }

    private boolean isReportDue() {
        return System.nanoTime() - reportedNanos > BETWEEN_REPORTS.toNanos();
    }

    /** The heap is sampled only here, with the garbage of the old generation. */
    private void report(String what) {
        reportedNanos = System.nanoTime();
        for (Node node : cluster.responsive()) {
            double bytes = metricsOf(node).value("ringfence_heap_live_bytes");
            peakHeapBytes = Math.max(peakHeapBytes, (long) bytes);
        }
        Report.line(
                "%4d s, %,d events, peak heap %d MiB, disk %d MiB: %s",
                Duration.ofNanos(reportedNanos - startNanos).toSeconds(),
                told * KEYS,
                peakHeapBytes >> 20,
                sizeOf(nodes.gateway().dataDirectory().toFile()) >> 20,
                what);
    }

    /** A file that a snapshot removes meanwhile counts as empty. */
    private static long sizeOf(File file) {
        File[] files = file.listFiles();
        return files == null ? file.length() : Stream.of(files).mapToLong(OutageIT::sizeOf).sum();
    }
}
