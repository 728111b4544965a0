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

/** Writes that are sent at a pace, whether or not those before are answered; each key once. */
final class Flood {
    private static final Duration SILENCE = Duration.ofSeconds(60);

    /** Of each value: so that it shows in memory when a node keeps what it refused. */
    private static final String PADDING = "x".repeat(100 * 1024);

    private final NodeClient client;
    private final String prefix;
    private final Semaphore places;
    private final List<CompletableFuture<Attempt>> sent = new ArrayList<>();

    /**
     * @param outstandingMax at most so many have no answer; more wait to be sent
     */
    Flood(NodeClient client, String prefix, int outstandingMax) {
        this.client = client;
        this.prefix = prefix;
        this.places = new Semaphore(outstandingMax);
    }

    /** Sends for so long, and waits for all answers. Each write has exactly one. */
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
