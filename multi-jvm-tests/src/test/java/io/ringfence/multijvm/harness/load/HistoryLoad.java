package io.ringfence.multijvm.harness.load;

import io.ringfence.multijvm.harness.Report;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.multijvm.harness.history.History;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;

/** Concurrent clients that use a few keys through several gateways, and record the history. */
public final class HistoryLoad implements AutoCloseable {
    private static final List<String> KEYS = List.of("/1", "/2", "/3", HttpGateway.PAIR);
    private static final String COUNTER = "/counter";

    /** How many of the last clients use counters. */
    private static final int COUNTING = 2;

    private static final Duration INTERVAL = Duration.ofMillis(30);
    private static final Duration STOP = Duration.ofSeconds(90);

    private final TestCluster cluster;
    private final Recorder recorder = new Recorder();
    private final List<Thread> threads = new ArrayList<>();
    private volatile boolean stopped;
    private volatile Throwable failure;

    private HistoryLoad(TestCluster cluster, String prefix, List<Gateway> gateways) {
        this.cluster = cluster;
        for (int i = 0; i < gateways.size(); i++) {
            Gateway gateway = gateways.get(i);
            Random random = new Random(i);
            HistoryClient client = new HistoryClient("c" + i, recorder, random);
            boolean counting = i >= gateways.size() - COUNTING;
            Runnable turn =
                    counting
                            ? () -> client.count(prefix + COUNTER, gateway)
                            : () -> client.ask(prefix + key(random, gateway), gateway);
            threads.add(new Thread(() -> run(turn), "client-" + i));
        }
    }

    /**
     * Starts the clients, and waits for the first responses.
     *
     * @param prefix a key prefix that the cluster does not have yet
     * @param gateways one for each client
     */
    public static HistoryLoad start(TestCluster cluster, String prefix, List<Gateway> gateways) {
        HistoryLoad load = new HistoryLoad(cluster, prefix, gateways);
        load.threads.forEach(Thread::start);
        load.awaitMore(KEYS.size(), TestCluster.FAILOVER);
        return load;
    }

    /** Waits for that many more responses. */
    public void awaitMore(int count, Duration atMost) {
        int wanted = recorder.answered() + count;
        cluster.await(
                count + " more requests are answered",
                atMost,
                () -> failure != null || recorder.answered() >= wanted);
        checkClients();
    }

    public History stop() {
        close();
        checkClients();
        History history = recorder.history();
        Report.line("%s; beside them %d rejected", history.summary(), recorder.rejected());
        return history;
    }

    @Override
    public void close() {
        stopped = true;
        for (Thread thread : threads) {
            try {
                thread.join(STOP.toMillis());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private void checkClients() {
        if (failure != null) throw new AssertionError("a client failed", failure);
        boolean late = stopped && threads.stream().anyMatch(Thread::isAlive);
        if (late) throw new AssertionError("a client does not end");
    }

    private void run(Runnable turn) {
        try {
            while (!stopped) {
                long next = System.nanoTime() + INTERVAL.toNanos();
                turn.run();
                LockSupport.parkNanos(next - System.nanoTime());
            }
        } catch (RuntimeException | AssertionError e) {
            failure = e;
        }
    }

    private static String key(Random random, Gateway gateway) {
        String key = KEYS.get(random.nextInt(KEYS.size()));
        return key.equals(HttpGateway.PAIR) && !gateway.takesPairs() ? KEYS.get(0) : key;
    }
}
