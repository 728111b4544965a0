package io.ringfence.multijvm.harness.load;

import io.ringfence.multijvm.harness.Report;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.multijvm.harness.history.History;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** Concurrent clients that use a few keys through several gateways, and record the history. */
public final class HistoryLoad implements AutoCloseable {
    private static final List<String> KEYS = List.of("/1", "/2", "/3", HttpGateway.PAIR);
    private static final String COUNTER = "/counter";

    /** How many of the last clients use counters. */
    private static final int COUNTING = 2;

    private static final Duration INTERVAL = Duration.ofMillis(30);

    private final TestCluster cluster;
    private final Recorder recorder = new Recorder();
    private final Workers workers = new Workers();

    private HistoryLoad(TestCluster cluster, String prefix, List<Gateway> gateways) {
        this.cluster = cluster;
        List<Runnable> turns = new ArrayList<>();
        for (int i = 0; i < gateways.size(); i++) {
            Gateway gateway = gateways.get(i);
            Random random = new Random(i);
            HistoryClient client = new HistoryClient("c" + i, recorder, random);
            boolean counting = i >= gateways.size() - COUNTING;
            turns.add(
                    counting
                            ? () -> client.count(prefix + COUNTER, gateway)
                            : () -> client.ask(prefix + key(random, gateway), gateway));
        }
        workers.start(turns.size(), INTERVAL, (client, number) -> turns.get(client).run());
    }

    /**
     * Starts the clients, and waits for the first responses.
     *
     * @param prefix a key prefix that the cluster does not have yet
     * @param gateways one for each client
     */
    public static HistoryLoad start(TestCluster cluster, String prefix, List<Gateway> gateways) {
        HistoryLoad load = new HistoryLoad(cluster, prefix, gateways);
        load.awaitMore(KEYS.size(), TestCluster.FAILOVER);
        return load;
    }

    /** Waits for that many more responses. */
    public void awaitMore(int count, Duration atMost) {
        workers.awaitMore(cluster, count, atMost, recorder::answered);
    }

    public History stop() {
        workers.stop();
        History history = recorder.history();
        Report.line("%s; beside them %d rejected", history.summary(), recorder.rejected());
        return history;
    }

    @Override
    public void close() {
        workers.close();
    }

    private static String key(Random random, Gateway gateway) {
        String key = KEYS.get(random.nextInt(KEYS.size()));
        return key.equals(HttpGateway.PAIR) && !gateway.takesPairs() ? KEYS.get(0) : key;
    }
}
