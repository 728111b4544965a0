package io.ringfence.multijvm.clients;

import io.ringfence.multijvm.harness.Await;
import io.ringfence.multijvm.harness.NodeClient;
import io.ringfence.multijvm.harness.load.Attempt;
import io.ringfence.multijvm.harness.load.Tally;
import io.ringfence.multijvm.harness.load.Workers;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Writes each key once at a fixed rate, with many requests in flight. */
final class Flood {
    /** Pads each value, so that the heap shows it if a node retains rejected writes. */
    private static final String PADDING = "x".repeat(100 * 1024);

    private final NodeClient client;
    private final String prefix;
    private final int outstandingMax;
    private final Queue<Attempt> sent = new ConcurrentLinkedQueue<>();

    /**
     * @param outstandingMax the limit of requests in flight
     */
    Flood(NodeClient client, String prefix, int outstandingMax) {
        this.client = client;
        this.prefix = prefix;
        this.outstandingMax = outstandingMax;
    }

    /** Sends for the given time, and waits for all responses. Each write gets exactly one. */
    Tally run(int perSecond, Duration time) {
        Workers workers = new Workers();
        workers.start(
                outstandingMax,
                Duration.ofSeconds(outstandingMax).dividedBy(perSecond),
                this::send);
        Await.holds(time, workers::hasFailed);
        workers.stop();
        return new Tally(prefix, List.copyOf(sent));
    }

    private void send(int worker, int number) {
        String key = prefix + "/" + worker + "/" + number;
        String value = "value of " + key + PADDING;
        long nanos = System.nanoTime();
        sent.add(new Attempt(key, value, "r1", client.put(key, value), nanos, System.nanoTime()));
    }
}
