package io.ringfence.multijvm.primitives;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.multijvm.harness.Answer;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.multijvm.primitives.Timestamps.Taken;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;

/** Clients that take timestamps round-robin from the nodes, and record when. */
final class TimestampLoad implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final Duration INTERVAL = Duration.ofMillis(20);
    private static final Duration STOP = Duration.ofSeconds(90);

    private final TestCluster cluster;
    private final Queue<Taken> taken = new ConcurrentLinkedQueue<>();
    private final List<Thread> clients = new ArrayList<>();
    private volatile boolean stopped;
    private volatile Throwable failure;

    private TimestampLoad(TestCluster cluster, int clients) {
        this.cluster = cluster;
        for (int client = 0; client < clients; client++) {
            int number = client;
            this.clients.add(new Thread(() -> take(number), "client-" + client));
        }
    }

    static TimestampLoad start(TestCluster cluster, int clients) {
        TimestampLoad load = new TimestampLoad(cluster, clients);
        load.clients.forEach(Thread::start);
        return load;
    }

    /** Waits until that many more were issued in an epoch above the given one. */
    void awaitMore(int count, long epoch) {
        long wanted = above(epoch) + count;
        cluster.await(
                count + " more timestamps are given above epoch " + epoch,
                TestCluster.FAILOVER,
                () -> failure != null || above(epoch) >= wanted);
        checkClients();
    }

    private long above(long epoch) {
        return taken.stream().filter(t -> t.epoch() > epoch).count();
    }

    Timestamps stop() {
        close();
        checkClients();
        return new Timestamps(List.copyOf(taken));
    }

    private void checkClients() {
        if (failure != null) throw new AssertionError("a client failed", failure);
    }

    @Override
    public void close() {
        stopped = true;
        for (Thread client : clients) {
            try {
                client.join(STOP.toMillis());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private void take(int client) {
        try {
            for (int turn = client; !stopped; turn++) {
                List<Node> nodes = cluster.responsive();
                takeAt(nodes.get(turn % nodes.size()), 1 + turn % 3);
                LockSupport.parkNanos(INTERVAL.toNanos());
            }
        } catch (RuntimeException | AssertionError e) {
            failure = e;
        }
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
