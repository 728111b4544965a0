package io.ringfence.multijvm.resync;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.multijvm.harness.Answer;
import io.ringfence.multijvm.harness.ClusterPlan;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.Report;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.multijvm.resync.FilledStore.Refusal;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Fills the heaps of real nodes, reads, deletes, restarts them with the same heap, wipes one, and
 * makes room again.
 */
@Tag("release")
class FullHeapIT {
    private static final Duration WITHIN = TestCluster.FORMING;
    private static final int BATCH = 20;
    private static final int VALUE_BYTES = 10_000;

    /** More keys than any of the heaps can hold. */
    private static final int KEYS_MAX = 20_000;

    private static ClusterPlan plan(ClusterPlan plan, String collector) {
        return plan.patient()
                .withJvm("-Xmx96m", "-XX:+ExitOnOutOfMemoryError", "-XX:-UseSerialGC", collector);
    }

    @Test
    void theRegistry() {
        ClusterPlan plan = plan(ClusterPlan.three("full-registry"), "-XX:+UseG1GC");
        try (TestCluster cluster = TestCluster.prepare(plan)) {
            new Story(cluster, new RegistryStore(cluster)).run();
        }
    }

    @Test
    void anEventSourcedMap() {
        ClusterPlan plan = plan(ClusterPlan.three("full-notes"), "-XX:+UseG1GC");
        try (TestCluster cluster = TestCluster.prepare(plan)) {
            new Story(cluster, new NotesStore(cluster, plan)).run();
        }
    }

    /** The JVM chooses this collector in a small container. */
    @Test
    void aSoleVoterWithTheSerialCollector() {
        ClusterPlan plan = plan(ClusterPlan.one("full-serial"), "-XX:+UseSerialGC");
        try (TestCluster cluster = TestCluster.prepare(plan)) {
            new Story(cluster, new NotesStore(cluster, plan)).run();
        }
    }

    @Test
    void aSoleVoterWithTheParallelCollector() {
        ClusterPlan plan = plan(ClusterPlan.one("full-parallel"), "-XX:+UseParallelGC");
        try (TestCluster cluster = TestCluster.prepare(plan)) {
            new Story(cluster, new RegistryStore(cluster)).run();
        }
    }

    private static final class Story {
        private final TestCluster cluster;
        private final FilledStore store;
        private int firstKey;
        private int nextKey;

        Story(TestCluster cluster, FilledStore store) {
            this.cluster = cluster;
            this.store = store;
        }

        void run() {
            try {
                cluster.nodes().forEach(store::start);
                cluster.awaitConverged(WITHIN);
                store.begin();
                assertThat(fill()).as("warned before the first rejection").isTrue();
                serveWhileFull();
                restartAll();
                if (cluster.nodes().size() > 1) wipe("r3");
                makeRoom();
                assertThat(cluster.nodes()).allMatch(Node::isRunning);
            } catch (AssertionError | RuntimeException e) {
                throw cluster.withLogs(e);
            }
        }

        /** Writes until the group is full, and returns whether the summary had a warning before. */
        private boolean fill() {
            boolean warned = false;
            while (nextKey < KEYS_MAX) {
                Optional<String> full = putNext();
                if (full.isPresent()) {
                    assertThat(full.get())
                            .containsPattern("r. is full: it has used \\d+ % of its heap");
                    return warned;
                }
                nextKey += BATCH;
                warned = warned || summary().matches("Healthy.* Warning: r. has used .*");
            }
            throw new AssertionError("the group never became full");
        }

        /** Repeats a batch while the log waits for a snapshot. Returns why the group is full. */
        private Optional<String> putNext() {
            AtomicReference<Optional<Refusal>> last = new AtomicReference<>();
            cluster.await(
                    "the group is not busy",
                    WITHIN,
                    () -> {
                        last.set(store.put(nextKey, BATCH, VALUE_BYTES));
                        return last.get().map(Refusal::full).orElse(true);
                    });
            return last.get().map(Refusal::reason);
        }

        /** A node may free its buffers, and so be full only for a moment. */
        private void fillUntilItShows() {
            cluster.await(
                    "the summary says that a node is full",
                    WITHIN,
                    () -> {
                        fill();
                        return summary().matches("Degraded: r. is full.*");
                    });
        }

        private void serveWhileFull() {
            fillUntilItShows();
            Report.line("Full heap: %d MB of values. %s", nextKey / 100, summary());
            store.renew();
            store.assertHas(firstKey, nextKey - firstKey, VALUE_BYTES);
            store.delete(firstKey, BATCH);
            firstKey += BATCH;
            for (Node node : cluster.nodes()) {
                cluster.await("it is ready", WITHIN, () -> get(node, "/health/ready").isDone());
            }
        }

        private void restartAll() {
            cluster.killAll();
            cluster.nodes().forEach(store::start);
            cluster.awaitConverged(WITHIN);
            serveWhileFull();
            for (Node node : cluster.nodes()) {
                assertThat(heap(node).path("liveBytes").asDouble())
                        .isLessThan(0.85 * heap(node).path("maxBytes").asDouble());
            }
        }

        private void wipe(String replica) {
            cluster.killAndWipe(replica);
            store.start(cluster.node(replica));
            cluster.awaitConverged(WITHIN);
            assertThat(cluster.views().stream().map(view -> view.digest()).distinct()).hasSize(1);
            serveWhileFull();
        }

        private void makeRoom() {
            int count = (nextKey - firstKey) * 3 / 4;
            store.delete(firstKey, count);
            firstKey += count;
            cluster.await(
                    "the group accepts growth",
                    WITHIN,
                    () -> store.put(nextKey, 1, VALUE_BYTES).isEmpty());
            cluster.await("it is healthy", WITHIN, () -> summary().startsWith("Healthy"));
            store.assertHas(firstKey, nextKey + 1 - firstKey, VALUE_BYTES);
        }

        private String summary() {
            return get(cluster.node("r1"), "/v1/cluster")
                    .done()
                    .path("health")
                    .path("summary")
                    .asText();
        }

        private static Answer<JsonNode> get(Node node, String target) {
            return node.client().within(RegistryStore.WITHIN).raw("GET", target, new byte[0]);
        }

        private static JsonNode heap(Node node) {
            return get(node, "/v1/status").done().path("heap");
        }
    }
}
