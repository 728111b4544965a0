package io.ringfence.api.coordination;

import akka.coordination.lease.LeaseException;
import akka.coordination.lease.LeaseSettings;
import akka.coordination.lease.LeaseTimeoutException;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.LeaseRenewer;
import io.ringfence.machines.LeaseCommand;
import io.ringfence.machines.LeaseCommand.Acquire;
import io.ringfence.machines.LeaseHolder;
import io.ringfence.machines.LeaseReply.Fenced;
import io.ringfence.machines.LeaseReply.Granted;
import io.ringfence.machines.LeaseReply.Held;
import io.ringfence.machines.LeaseReply.Released;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.internal.Describe;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements Akka's lease contract: acquires a lease, renews it until it is released or lost, and
 * reports its loss. Operations run one at a time, in order.
 *
 * <p>The lease counts as lost one renewal interval before the group would grant it to another
 * owner. That leaves the holder time to stop the work that the lease protects.
 *
 * @param <R> the group's reply type
 */
final class KeptLease<R> {
    /** The pause before a failed request is retried. */
    static final Duration RETRY_DELAY = Duration.ofMillis(50);

    private static final Logger LOG = LoggerFactory.getLogger(RingfenceLease.class);

    private final String name;
    private final Duration timeout;
    private final Duration interval;
    private final Duration operationTimeout;
    private final LeaseHolder<R> holder;
    private final LeaseClock clock;

    private CompletionStage<?> last = CompletableFuture.completedFuture(null);
    private Optional<Holding> holding = Optional.empty();
    private Claim claim = Claim.NONE;

    /** What the group may have recorded for this owner. */
    private enum Claim {
        NONE,
        /** The lease was requested, with an unknown outcome. */
        UNKNOWN,
        /** The group granted a token. */
        GRANTED
    }

    /** From one acquisition to its end. */
    private static final class Holding {
        /** Completes when the lease is lost: with a cause, unless the group fenced the holder. */
        private final CompletableFuture<Optional<Throwable>> loss = new CompletableFuture<>();

        private boolean renewing;
    }

    /**
     * @param submit submits a command to the group that stores the leases
     * @throws IllegalArgumentException if the timeouts leave no time for renewals, or a name is
     *     invalid
     */
    KeptLease(
            BiFunction<LeaseCommand, Duration, CompletionStage<Outcome<R>>> submit,
            LeaseSettings settings,
            LeaseClock clock) {
        this.name = settings.leaseName();
        this.interval = settings.timeoutSettings().getHeartbeatInterval();
        this.operationTimeout = settings.timeoutSettings().getOperationTimeout();
        this.clock = clock;
        this.timeout = settings.timeoutSettings().getHeartbeatTimeout();
        long timeoutMillis = timeout.toMillis();
        if (interval.toMillis() < 1 || interval.toMillis() > timeoutMillis / 3) {
            throw new IllegalArgumentException(
                    "heartbeat-interval is "
                            + interval.toMillis()
                            + " ms: it has to be 1 ms to a third of heartbeat-timeout, "
                            + timeoutMillis
                            + " ms");
        }
        Acquire wanted = new Acquire(name, settings.ownerName(), timeoutMillis);
        this.holder = LeaseHolder.of(submit, wanted, clock::nanos);
    }

    /** Empty unless the lease is certainly held now. */
    synchronized Optional<EntryId> token() {
        return holding.isPresent() && isInTime() ? holder.token() : Optional.empty();
    }

    private boolean isInTime() {
        return holder.remaining().compareTo(interval) > 0;
    }

    /**
     * A lease that is already held stays, with its token. Its loss is also reported to this
     * callback.
     */
    CompletionStage<Boolean> acquire(Consumer<Optional<Throwable>> lost) {
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        inOrder(this::acquireUnlessHeld)
                // Before completion, because the caller's callbacks may block.
                .whenComplete(
                        (taken, failure) -> {
                            if (failure == null) taken.ifPresent(this::keepAlive);
                        })
                .whenComplete(
                        (taken, failure) -> {
                            if (failure == null) result.complete(taken.isPresent());
                            else result.completeExceptionally(cause(failure));
                            // Only after completion: a loss must not be reported before the grant.
                            if (failure == null) taken.ifPresent(held -> reportLoss(held, lost));
                        });
        return result;
    }

    private synchronized CompletionStage<Optional<Holding>> acquireUnlessHeld() {
        if (token().isPresent()) return completed(holding);
        return requestGrant().thenApply(granted -> granted ? startHolding() : Optional.empty());
    }

    private synchronized Optional<Holding> startHolding() {
        if (!isInTime()) {
            throw new LeaseTimeoutException(
                    name + " was granted, but the response came too late to use the lease");
        }
        holding = Optional.of(new Holding());
        return holding;
    }

    /** Completes with true if the group granted a token, false if another owner has the lease. */
    private CompletionStage<Boolean> requestGrant() {
        claim(Claim.UNKNOWN);
        return withRetries(holder::acquire).thenApply(this::granted);
    }

    private boolean granted(Outcome<R> outcome) {
        Object reply = reply(outcome);
        if (reply instanceof Granted) {
            claim(Claim.GRANTED);
            return true;
        }
        if (!(outcome instanceof Outcome.Done<R>)) {
            throw new LeaseTimeoutException(
                    "whether " + name + " is held is unknown: " + why(outcome));
        }
        claim(Claim.NONE);
        if (reply instanceof Held) return false;
        throw new LeaseException(
                name + " was not acquired, because the group has reached a limit: " + reply);
    }

    /** The token is withdrawn at once, before the group responds. */
    CompletionStage<Boolean> release() {
        stopHolding();
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        inOrder(this::releaseClaim)
                .whenComplete(
                        (done, failure) -> {
                            if (failure == null) result.complete(done);
                            else result.completeExceptionally(cause(failure));
                        });
        return result;
    }

    private synchronized Claim stopHolding() {
        holding = Optional.empty();
        return claim;
    }

    /** A release needs the token, so a holder that never received it acquires the lease again. */
    private CompletionStage<Boolean> releaseClaim() {
        return switch (stopHolding()) {
            case NONE -> completed(true);
            case UNKNOWN ->
                    requestGrant()
                            .thenCompose(granted -> granted ? releaseClaim() : completed(true));
            case GRANTED -> withRetries(holder::release).thenApply(this::onReleaseOutcome);
        };
    }

    private boolean onReleaseOutcome(Outcome<R> outcome) {
        Object reply = reply(outcome);
        if (reply instanceof Released || reply instanceof Fenced) {
            claim(Claim.NONE);
            return true;
        }
        if (outcome instanceof Outcome.Rejected<R>) return false;
        throw new LeaseTimeoutException(
                "whether " + name + " was released is unknown: " + why(outcome));
    }

    private synchronized void claim(Claim now) {
        claim = now;
    }

    private void reportLoss(Holding held, Consumer<Optional<Throwable>> lost) {
        held.loss
                .thenAccept(lost)
                .exceptionally(
                        failure -> {
                            LOG.error("the callback for the lost lease {} failed", name, failure);
                            return null;
                        });
    }

    /** Starts the renewals and the expiry timer, once for each holding. */
    private void keepAlive(Holding held) {
        synchronized (this) {
            if (held.renewing) return;
            held.renewing = true;
        }
        String late = name + " could not be renewed in time: the group did not answer";
        new LeaseRenewer(
                        new LeaseRenewer.Schedule(
                                interval, RETRY_DELAY, clock::nanos, clock::after),
                        () -> isCurrent(held) ? holder.remaining().minus(interval) : Duration.ZERO,
                        within -> renew(held, within),
                        () -> lose(held, Optional.of(new LeaseTimeoutException(late))))
                .start(timeout.minus(holder.remaining()));
    }

    /** Also renews a lease that has run out in a pause: the group decides whether it expired. */
    private CompletionStage<Boolean> renew(Holding held, Duration within) {
        CompletionStage<Outcome<R>> response;
        synchronized (this) {
            if (!isCurrent(held)) return completed(false);
            response = holder.renew(within);
        }
        return response.thenApply(
                outcome -> {
                    if (reply(outcome) instanceof Fenced) lose(held, Optional.empty());
                    return reply(outcome) instanceof Granted;
                });
    }

    private synchronized boolean isCurrent(Holding held) {
        return holding.filter(now -> now == held).isPresent();
    }

    private void lose(Holding held, Optional<Throwable> cause) {
        synchronized (this) {
            if (!isCurrent(held)) return;
            holding = Optional.empty();
            if (cause.isEmpty()) claim = Claim.NONE;
        }
        LOG.warn(
                "the lease {} is lost: {}",
                name,
                cause.map(Throwable::getMessage)
                        .orElse("another holder has it, or it has expired"));
        held.loss.complete(cause);
    }

    private CompletionStage<Outcome<R>> withRetries(
            Function<Duration, CompletionStage<Outcome<R>>> attempt) {
        return withRetries(attempt, clock.nanos() + operationTimeout.toNanos());
    }

    /** Retries until the deadline while the outcome is unknown or the rejection is transient. */
    private CompletionStage<Outcome<R>> withRetries(
            Function<Duration, CompletionStage<Outcome<R>>> attempt, long endNanos) {
        return attempt.apply(Duration.ofNanos(endNanos - clock.nanos()))
                .thenCompose(
                        outcome -> {
                            long left = endNanos - clock.nanos() - RETRY_DELAY.toNanos();
                            if (left <= 0 || isFinal(outcome)) return completed(outcome);
                            CompletableFuture<Void> pause = new CompletableFuture<>();
                            clock.after(RETRY_DELAY, () -> pause.complete(null));
                            return pause.thenCompose(over -> withRetries(attempt, endNanos))
                                    .thenApply(last -> combine(outcome, last));
                        });
    }

    /** Stays unknown if an earlier attempt may have been applied, and the last one was rejected. */
    private static <R> Outcome<R> combine(Outcome<R> earlier, Outcome<R> last) {
        boolean unknown = earlier instanceof Outcome.Unknown<R>;
        return unknown && last instanceof Outcome.Rejected<R> ? earlier : last;
    }

    private static boolean isFinal(Outcome<?> outcome) {
        if (!(outcome instanceof Outcome.Rejected<?> o)) return outcome instanceof Outcome.Done<?>;
        if (o.rejection().full()) return true;
        return !(o.rejection() instanceof Rejection.NotServing)
                && !(o.rejection() instanceof Rejection.Overloaded);
    }

    private synchronized <T> CompletionStage<T> inOrder(Supplier<CompletionStage<T>> work) {
        CompletionStage<T> next =
                last.handle((done, failure) -> done).thenCompose(done -> work.get());
        last = next;
        return next;
    }

    private static <T> CompletionStage<T> completed(T value) {
        return CompletableFuture.completedFuture(value);
    }

    private static Throwable cause(Throwable failure) {
        boolean wrapped = failure instanceof CompletionException && failure.getCause() != null;
        return wrapped ? failure.getCause() : failure;
    }

    private static Object reply(Outcome<?> outcome) {
        return outcome instanceof Outcome.Done<?> done ? done.result() : outcome;
    }

    private static String why(Outcome<?> outcome) {
        if (outcome instanceof Outcome.Rejected<?> o) return Describe.rejection(o.rejection());
        if (outcome instanceof Outcome.Unknown<?> o) return o.reason();
        throw new AssertionError("this is known: " + outcome);
    }
}
