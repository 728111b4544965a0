package io.ringfence.multijvm.clients;

import io.ringfence.multijvm.harness.NodeClient;
import io.ringfence.multijvm.harness.load.Attempt;
import io.ringfence.multijvm.harness.load.Tally;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** An open-loop load: writes each key once at a fixed rate, without waiting for responses. */
final class Flood {
    private static final Duration SILENCE = Duration.ofSeconds(60);

    /** Pads each value, so that the heap shows it if a node retains rejected writes. */
    private static final String PADDING = "x".repeat(100 * 1024);

    private final NodeClient client;
    private final String prefix;
    private final Semaphore places;
    private final List<CompletableFuture<Attempt>> sent = new ArrayList<>();

    /**
     * @param outstandingMax the limit of requests in flight; further ones wait to be sent
     */
    Flood(NodeClient client, String prefix, int outstandingMax) {
        this.client = client;
        this.prefix = prefix;
        this.places = new Semaphore(outstandingMax);
    }

    /** Sends for the given time, and waits for all responses. Each write gets exactly one. */
    Tally run(int perSecond, Duration time) {
        long began = System.nanoTime();
        long next = began;
        while (System.nanoTime() - began < time.toNanos()) {
            places.acquireUninterruptibly();
            sent.add(send(prefix + "/" + sent.size()));
            next += Duration.ofSeconds(1).toNanos() / perSecond;
            LockSupport.parkNanos(next - System.nanoTime());
        }
        CompletableFuture.allOf(sent.toArray(CompletableFuture<?>[]::new))
                .orTimeout(SILENCE.toSeconds(), TimeUnit.SECONDS)
                .join();
        return new Tally(prefix, sent.stream().map(CompletableFuture::join).toList());
    }

    private CompletableFuture<Attempt> send(String key) {
        String value = "value of " + key + PADDING;
        long nanos = System.nanoTime();
        return client.putLater(key, value)
                .thenApply(a -> new Attempt(key, value, "r1", a, nanos, System.nanoTime()))
                .whenComplete((attempt, failure) -> places.release());
    }
}
