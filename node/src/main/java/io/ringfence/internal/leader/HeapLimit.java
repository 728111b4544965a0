package io.ringfence.internal.leader;

import io.ringfence.api.Outcome;
import io.ringfence.internal.config.Heap;
import io.ringfence.internal.message.LeaderMessage;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Rejection;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rejects writes before the heap is full, because an {@code OutOfMemoryError} stops the node. It
 * checks the heap in use after a garbage collection. Until a later collection frees enough, it
 * alternates between pausing and accepting a few writes: these may delete data, and the next
 * collection may be far off.
 */
final class HeapLimit {
    /** G1 needs the remaining tenth to collect at all. */
    private static final double FULL = 0.9;

    private static final long PAUSE_MILLIS = 1_000;

    /** The writes between two pauses may take the heap size divided by this. */
    private static final long HEAP_DIVISOR = 1_000;

    /** The approximate memory overhead of an entry, excluding its command. */
    private static final long ENTRY_BYTES = 256;

    private static final long LOGGED_EVERY_MILLIS = 60_000;
    private static final long MIB = 1 << 20;
    private static final Logger LOG = LoggerFactory.getLogger(HeapLimit.class);
    private static final Outcome<Payload> REJECTED =
            new Outcome.Rejected<>(new Rejection.Overloaded(PAUSE_MILLIS));
    private static final HeapLimit INSTANCE = createAndSubscribe();

    private final long maxBytes;
    private final LongSupplier millis;
    private volatile boolean full;
    private long pausedUntil;
    private long allowedBytes;
    private long loggedAt;

    /** The clock {@code millis} must be monotonic. */
    HeapLimit(long maxBytes, LongSupplier millis) {
        this.maxBytes = maxBytes;
        this.millis = millis;
        this.loggedAt = millis.getAsLong() - LOGGED_EVERY_MILLIS;
    }

    static HeapLimit ofThisJvm() {
        return INSTANCE;
    }

    private static HeapLimit createAndSubscribe() {
        Heap heap = Heap.ofThisJvm();
        HeapLimit heapLimit = new HeapLimit(heap.maxBytes(), () -> System.nanoTime() / 1_000_000);
        heap.onCollected(heapLimit::collected);
        return heapLimit;
    }

    /** Called after each garbage collection. */
    synchronized void collected(long usedBytes) {
        full = usedBytes >= FULL * maxBytes;
        if (!full) return;
        long now = millis.getAsLong();
        pause(now);
        if (now - loggedAt < LOGGED_EVERY_MILLIS) return;
        loggedAt = now;
        LOG.warn(
                "{} of {} MiB of heap are in use after a garbage collection: until there is more"
                        + " room, a leader on this node rejects writes as overloaded. If this"
                        + " continues, give the JVM more memory (-Xmx)",
                usedBytes / MIB,
                maxBytes / MIB);
    }

    /** Only writes are limited: reads need memory only briefly, and snapshots free memory. */
    boolean rejects(LeaderMessage request) {
        if (!full) return false;
        if (request instanceof LeaderMessage.Submit write) return !accepts(write.command().size());
        return request instanceof LeaderMessage.OpenSession && !accepts(0);
    }

    /** Counts the write, if it is accepted. */
    synchronized boolean accepts(long commandBytes) {
        if (!full) return true;
        long now = millis.getAsLong();
        if (now - pausedUntil < 0) return false;
        allowedBytes -= commandBytes + ENTRY_BYTES;
        if (allowedBytes <= 0) pause(now);
        return true;
    }

    private void pause(long now) {
        pausedUntil = now + PAUSE_MILLIS;
        allowedBytes = maxBytes / HEAP_DIVISOR;
    }

    static Outcome<Payload> rejected() {
        return REJECTED;
    }
}
