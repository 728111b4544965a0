package io.ringfence.multijvm.tables;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.multijvm.harness.Answer;
import io.ringfence.multijvm.harness.Application;
import io.ringfence.multijvm.harness.Await;
import io.ringfence.multijvm.harness.ClusterPlan;
import io.ringfence.multijvm.harness.Login;
import io.ringfence.multijvm.harness.SampleCluster;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.sample.MemoNode;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Three nodes of {@link MemoNode}. Their logs are compacted only on request, so a test knows when a
 * table has to read the feed.
 */
final class MemoCluster extends SampleCluster {
    static final List<String> NODES = List.of("r1", "r2", "r3");

    private final Login database;

    private int release = 1;
    private boolean notes;

    MemoCluster(TestCluster cluster, Login database, int partitions) {
        super(cluster, "memos", partitions);

        this.database = database;
    }

    static ClusterPlan plan(String name) {
        return ClusterPlan.three(name)
                .withProfile("default")
                .withJvm(
                        "-Dringfence.downing.replica-margin=1h",
                        "-Dringfence.snapshots.every-entries=0",
                        "-Dringfence.snapshots.tail-size=1KiB");
    }

    void startAll() {
        NODES.forEach(this::start);
        awaitServing();
    }

    void start(String replica) {
        cluster.start(
                replica,
                Application.of(
                        MemoNode.class,
                        node -> arguments(node, node.dataDirectory(), Optional.of(database))),
                "-D" + MemoNode.RELEASE + "=" + release,
                "-D" + MemoNode.NOTES + "=" + (notes && release < 3));
    }

    /** Later starts run the next release. */
    void release() {
        release++;
    }

    /** The releases before the third have a further kind. */
    void withNotes() {
        notes = true;
    }

    /** No fault hits the gateway, so each write has a known outcome. */
    Answer<JsonNode> viaGateway(Object... words) {
        return request(gateway(), words);
    }

    /** The version of each entity. */
    SortedMap<String, Long> scan() {
        SortedMap<String, Long> all = new TreeMap<>();
        while (true) {
            String after = all.isEmpty() ? "" : all.lastKey();
            JsonNode page = viaGateway("scan", after).done();
            if (page.isEmpty()) return all;
            page.properties().forEach(each -> all.put(each.getKey(), each.getValue().asLong()));
        }
    }

    /** What each partition's leader says of the table. */
    List<String> statuses() {
        return IntStream.range(0, partitions())
                .mapToObj(p -> viaGateway("table", p))
                .map(answer -> answer.isDone() ? answer.done().path(0).asText() : answer + "")
                .toList();
    }

    void awaitStatuses(String what, Predicate<Stream<String>> condition) {
        Await.until(
                what,
                TestCluster.FORMING,
                () -> condition.test(statuses().stream()),
                () -> "the table: " + statuses());
    }
}
