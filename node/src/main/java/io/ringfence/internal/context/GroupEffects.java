package io.ringfence.internal.context;

import io.micrometer.core.instrument.Tags;
import io.ringfence.EffectsStatus;
import io.ringfence.internal.metrics.EffectsMetrics;
import io.ringfence.internal.metrics.MeterFactory;
import io.ringfence.outbox.OutboxStatus;
import io.ringfence.protocol.effects.EventId;
import io.ringfence.protocol.effects.OutboxQueue;
import io.ringfence.protocol.effects.PendingEffects;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The timers and the outboxes that the local replica has applied, and the state of their handlers
 * on this node. Thread-safe.
 */
public final class GroupEffects {
    private record Failure(int count, String error) {}

    private final LongSupplier wallMillis;
    private final long outboxBytesMax;
    private final Set<String> handled = ConcurrentHashMap.newKeySet();
    private final Map<String, Failure> failures = new ConcurrentHashMap<>();
    private final EffectsMetrics metrics;
    private volatile PendingEffects applied = PendingEffects.NONE;
    private volatile boolean used;

    /** An outbox that has reached {@code outboxBytesMax} accepts no further events. */
    public GroupEffects(
            MeterFactory meterFactory, Tags tags, LongSupplier wallMillis, long outboxBytesMax) {
        this.wallMillis = wallMillis;
        this.outboxBytesMax = outboxBytesMax;
        this.metrics = new EffectsMetrics(meterFactory, tags, this::status, this::status);
    }

    /** Without metrics, and without a limit. */
    public static GroupEffects none() {
        return new GroupEffects(
                new MeterFactory(), Tags.empty(), System::currentTimeMillis, Long.MAX_VALUE);
    }

    public long outboxBytesMax() {
        return outboxBytesMax;
    }

    public EffectsMetrics metrics() {
        return metrics;
    }

    /** Called by the replica's thread. */
    @SuppressWarnings("ReferenceEquality") // compares identity on purpose
    public void applied(PendingEffects now) {
        if (now == applied) return;
        if (!now.isEmpty()) used = true;
        metrics.register(now.outboxes().keySet());
        synchronized (this) {
            applied = now;
            notifyAll();
        }
    }

    /**
     * @throws IllegalArgumentException when the outbox already has a handler on this node
     */
    public void addHandler(String outbox) {
        if (!handled.add(outbox)) {
            throw new IllegalArgumentException("the outbox " + outbox + " already has a handler");
        }
        metrics.register(Set.of(outbox));
    }

    public void removeHandler(String outbox) {
        handled.remove(outbox);
    }

    /** Whether the replica has had a timer or a waiting event since this process started. */
    public boolean wereUsed() {
        return used;
    }

    public boolean hasHandlers() {
        return !handled.isEmpty();
    }

    public boolean contains(String outbox, EventId event) {
        return applied.outbox(outbox).contains(event);
    }

    /** Waits until the outbox contains events after the given one, and returns them. */
    public synchronized OutboxQueue awaitEvents(String outbox, EventId after)
            throws InterruptedException {
        OutboxQueue queue = applied.outbox(outbox).after(after);
        while (queue.size() == 0) {
            wait();
            queue = applied.outbox(outbox).after(after);
        }
        return queue;
    }

    /** Waits until the event leaves the outbox. Returns false on timeout. */
    public synchronized boolean awaitRemoval(String outbox, EventId event, Duration atMost)
            throws InterruptedException {
        long end = System.nanoTime() + atMost.toNanos();
        while (contains(outbox, event)) {
            long left = end - System.nanoTime();
            if (left <= 0) return false;
            TimeUnit.NANOSECONDS.timedWait(this, left);
        }
        return true;
    }

    /** Records the last error, and the number of consecutive failures. */
    public void failed(String outbox, int count, String error) {
        failures.put(outbox, new Failure(count, error));
        metrics.deliveryFailed(outbox);
    }

    public void succeeded(String outbox) {
        failures.remove(outbox);
    }

    public EffectsStatus status() {
        PendingEffects now = applied;
        SortedSet<String> names = new TreeSet<>(handled);
        names.addAll(now.outboxes().keySet());
        return new EffectsStatus(
                now.timers().size(),
                since(now.nextTimerMillis()),
                names.stream().map(this::status).toList());
    }

    OutboxStatus status(String outbox) {
        OutboxQueue queue = applied.outbox(outbox);
        Optional<Failure> failure = Optional.ofNullable(failures.get(outbox));
        return new OutboxStatus(
                outbox,
                queue.size(),
                queue.sizeBytes(),
                queue.oldest().map(e -> e.id().entry()),
                queue.oldest().map(e -> since(e.stampMillis())).orElse(0L),
                handled.contains(outbox),
                failure.map(Failure::count).orElse(0),
                failure.map(Failure::error));
    }

    private long since(long millis) {
        return Math.max(0, wallMillis.getAsLong() - millis);
    }
}
