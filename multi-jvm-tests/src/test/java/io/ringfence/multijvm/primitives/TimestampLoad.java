package io.ringfence.multijvm.primitives;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.multijvm.harness.Answer;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.multijvm.harness.load.Workers;
import io.ringfence.multijvm.primitives.Timestamps.Taken;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Clients that take timestamps round-robin from the nodes, and record when. */
final class TimestampLoad implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final Duration INTERVAL = Duration.ofMillis(25);

    private final TestCluster cluster;
    private final Queue<Taken> taken = new ConcurrentLinkedQueue<>();
    private final Workers workers = new Workers();

    private TimestampLoad(TestCluster cluster, int clients) {
        this.cluster = cluster;
        workers.start(clients, INTERVAL, (client, number) -> take(client + number));
    }

    static TimestampLoad start(TestCluster cluster, int clients) {
        return new TimestampLoad(cluster, clients);
    }

    /** Waits until that many more were issued in an epoch above the given one. */
    void awaitMore(int count, long epoch) {
        workers.awaitMore(
                cluster,
                count,
                TestCluster.FAILOVER,
                () -> taken.stream().filter(t -> t.epoch() > epoch).count());
    }

    Timestamps stop() {
        workers.stop();
        return new Timestamps(List.copyOf(taken));
    }

    @Override
    public void close() {
        workers.close();
    }

    private void take(int turn) {
        List<Node> nodes = cluster.forClients();
        takeAt(nodes.get(turn % nodes.size()), 1 + turn % 3);
    }

    /** Timestamps whose response is lost are never reissued, and only leave a gap. */
    private void takeAt(Node node, int count) {
        long sent = System.nanoTime();
        Answer<JsonNode> answer =
                node.client()
                        .within(TIMEOUT)
                        .raw("POST", "/v1/timestamps?count=" + count, new byte[0]);
        if (!(answer instanceof Answer.Done<JsonNode> done)) return;
        JsonNode json = done.value();
        taken.add(
                new Taken(
                        json.required("first").longValue(),
                        json.required("count").intValue(),
                        json.required("epoch").longValue(),
                        sent,
                        System.nanoTime()));
    }
}
