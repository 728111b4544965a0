package io.ringfence.client;

import io.ringfence.internal.client.Deadline;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A lease that renews itself until it is closed or lost. It fails closed: there is a {@link #token}
 * only as long as this process can tell, by its own clock, that no other client can hold the lease.
 * Safe for use by any thread.
 */
public final class HeldLease implements AutoCloseable {
    private static final int RENEWALS = 3;
    private static final int RETRIES = 20;

    /** The holder gives up 1% of the TTL, because clocks drift. */
    private static final int DRIFT_DIVISOR = 100;

    private final Registry registry;
    private final Duration ttl;
    private final Runnable onLost;
    private final Consumer<Object> onClose;
    private final CountDownLatch closing = new CountDownLatch(1);
    private volatile Term term;
    private volatile boolean fenced;
    private volatile boolean abandoned;
    private volatile Optional<String> failure = Optional.empty();

    private HeldLease(
            Registry registry, Duration ttl, Term term, Runnable onLost, Consumer<Object> onClose) {
        this.registry = registry;
        this.ttl = ttl;
        this.term = term;
        this.onLost = onLost;
        this.onClose = onClose;
    }

    /** The latest grant and its expiry, measured from before the request was sent. */
    private record Term(Lease lease, Deadline end) {}

    /** Starts renewing a lease that was acquired by a request sent at the given time. */
    static HeldLease of(
            Registry registry,
            Lease held,
            long sentNanos,
            Duration ttl,
            Runnable onLost,
            Consumer<Object> onClose) {
        Term term = term(held, sentNanos);
        HeldLease lease = new HeldLease(registry, ttl, term, onLost, onClose);
        Thread keeper = new Thread(lease::keep, "ringfence-lease-" + held.name());
        keeper.setDaemon(true);
        keeper.start();
        return lease;
    }

    private static Term term(Lease lease, long sentNanos) {
        long nanos = lease.expiresIn().toNanos();
        return new Term(lease, new Deadline(sentNanos + nanos - nanos / DRIFT_DIVISOR));
    }

    /** Returns the fencing token, or empty if this process must not act now. Does not block. */
    public Optional<EntryId> token() {
        Term now = term;
        return isOver(now) ? Optional.empty() : Optional.of(now.lease().token());
    }

    /**
     * Returns how long the lease is certainly held without another renewal, which is the time
     * available for cleanup. Zero if there is no token.
     */
    public Duration left() {
        Term now = term;
        return isOver(now) ? Duration.ZERO : now.end().left();
    }

    /** Returns why the last renewal failed, or empty if it succeeded. */
    public Optional<String> failure() {
        return failure;
    }

    private boolean isOver(Term now) {
        return abandoned || closing.getCount() == 0 || isLost(now);
    }

    private boolean isLost(Term now) {
        return fenced || now.end().isOver();
    }

    private void keep() {
        Duration pause = ttl.dividedBy(RENEWALS);
        while (!isOver(term)) {
            if (isClosedWithin(pause)) return;
            pause = renew() ? ttl.dividedBy(RENEWALS) : ttl.dividedBy(RETRIES);
        }
        if (closing.getCount() > 0) onLost.run();
    }

    /** Waits for the pause, but no longer than until the lease expires. */
    private boolean isClosedWithin(Duration pause) {
        Duration left = term.end().left();
        long nanos = (pause.compareTo(left) < 0 ? pause : left).toNanos();
        try {
            return closing.await(nanos, TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            // This thread is private, so an interrupt is unexpected: abandon the lease.
            abandoned = true;
            return false;
        }
    }

    private boolean renew() {
        Term before = term;
        long sentNanos = System.nanoTime();
        Duration left = before.end().left();
        if (left.toMillis() == 0) return false;
        Duration interval = ttl.dividedBy(RENEWALS);
        Outcome<Lease> outcome =
                registry.withTimeout(interval.compareTo(left) < 0 ? interval : left)
                        .renew(before.lease());
        if (outcome instanceof Outcome.Done<Lease> done) {
            term = term(done.result(), sentNanos);
            failure = Optional.empty();
            return true;
        }
        if (outcome instanceof Outcome.Rejected<Lease> rejected) {
            failure = Optional.of(rejected.rejection().reason());
            fenced = rejected.rejection() instanceof Rejection.Fenced;
        } else failure = Optional.of(((Outcome.Unknown<Lease>) outcome).reason());
        return false;
    }

    /** Releases the lease, if it is not lost. There is no token from this call on. */
    @Override
    public void close() {
        boolean held = closing.getCount() > 0 && !isLost(term);
        closing.countDown();
        // If the release fails, the lease expires after its TTL.
        if (held) registry.release(term.lease());
        onClose.accept(this);
    }
}
