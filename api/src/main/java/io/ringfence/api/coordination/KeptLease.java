package io.ringfence.api.coordination;

import akka.coordination.lease.LeaseException;
import akka.coordination.lease.LeaseSettings;
import akka.coordination.lease.LeaseTimeoutException;
import io.ringfence.api.Outcome;
import io.ringfence.machines.LeaseCommand;
import io.ringfence.machines.LeaseCommand.Acquire;
import io.ringfence.machines.LeaseHolder;
import io.ringfence.machines.LeaseReply.Fenced;
import io.ringfence.machines.LeaseReply.Granted;
import io.ringfence.machines.LeaseReply.Held;
import io.ringfence.machines.LeaseReply.Released;
import io.ringfence.protocol.Describe;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Rejection;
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
    static final Duration PAUSE = Duration.ofMillis(50);

    private static final Logger LOG = LoggerFactory.getLogger(RingfenceLease.class);

    private final String name;
    private final Duration timeout;
    private final Duration interval;
    private final Duration patience;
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

        private boolean kept;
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
        this.patience = settings.timeoutSettings().getOperationTimeout();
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
        CompletableFuture<Boolean> told = new CompletableFuture<>();
        inOrder(this::heldOrTaken)
                .whenComplete(
                        (taken, failure) -> {
                            if (failure == null) told.complete(taken.isPresent());
                            else told.completeExceptionally(cause(failure));
                            // Only after completion: a loss must not be reported before the grant.
                            if (failure == null) taken.ifPresent(held -> keep(held, lost));
                        });
        return told;
    }

    private synchronized CompletionStage<Optional<Holding>> heldOrTaken() {
        return token().isPresent() ? settled(holding) : take();
    }

    private CompletionStage<Optional<Holding>> take() {
        return ask().thenApply(granted -> granted ? begin() : Optional.empty());
    }

    private synchronized Optional<Holding> begin() {
        if (!isInTime()) {
            throw new LeaseTimeoutException(
                    name + " was granted, but the response came too late to use the lease");
        }
        holding = Optional.of(new Holding());
        return holding;
    }

    /** Completes with true if the group granted a token, false if another owner has the lease. */
    private CompletionStage<Boolean> ask() {
        claim(Claim.UNKNOWN);
        return persist(holder::acquire).thenApply(this::granted);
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
        end();
        CompletableFuture<Boolean> told = new CompletableFuture<>();
        inOrder(this::giveBack)
                .whenComplete(
                        (done, failure) -> {
                            if (failure == null) told.complete(done);
                            else told.completeExceptionally(cause(failure));
                        });
        return told;
    }

    private synchronized Claim end() {
        holding = Optional.empty();
        return claim;
    }

    /** A release needs the token, so a holder that never received it acquires the lease again. */
    private CompletionStage<Boolean> giveBack() {
        return switch (end()) {
            case NONE -> settled(true);
            case UNKNOWN -> ask().thenCompose(granted -> granted ? giveBack() : settled(true));
            case GRANTED -> persist(holder::release).thenApply(this::givenBack);
        };
    }

    private boolean givenBack(Outcome<R> outcome) {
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

    /** Starts the renewals and the expiry timer, once for each holding. */
    private void keep(Holding held, Consumer<Optional<Throwable>> lost) {
        held.loss
                .thenAccept(lost)
                .exceptionally(
                        failure -> {
                            LOG.error("the callback for the lost lease {} failed", name, failure);
                            return null;
                        });
        synchronized (this) {
            if (held.kept) return;
            held.kept = true;
        }
        // The lease has already aged while the response was in flight.
        Duration age = timeout.minus(holder.remaining());
        clock.after(atLeast(interval.minus(age)), () -> renew(held));
        watch(held);
    }

    private void renew(Holding held) {
        long sentNanos = clock.nanos();
        CompletionStage<Outcome<R>> answer;
        synchronized (this) {
            if (!isCurrent(held)) return;
            answer = holder.renew(interval);
        }
        answer.thenAccept(
                outcome -> {
                    Object reply = reply(outcome);
                    Duration since = Duration.ofNanos(clock.nanos() - sentNanos);
                    if (reply instanceof Fenced) lose(held, Optional.empty());
                    else if (reply instanceof Granted) {
                        clock.after(atLeast(interval.minus(since)), () -> renew(held));
                    } else clock.after(PAUSE, () -> renew(held));
                });
    }

    private void watch(Holding held) {
        Duration left = holder.remaining().minus(interval);
        if (left.isNegative() || left.isZero()) {
            String why = name + " could not be renewed in time: the group did not answer";
            lose(held, Optional.of(new LeaseTimeoutException(why)));
        } else if (isCurrent(held)) clock.after(atLeast(left), () -> watch(held));
    }

    private static Duration atLeast(Duration delay) {
        return delay.toMillis() < 1 ? Duration.ofMillis(1) : delay;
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

    private CompletionStage<Outcome<R>> persist(
            Function<Duration, CompletionStage<Outcome<R>>> ask) {
        return persist(ask, clock.nanos() + patience.toNanos());
    }

    /** Retries until the deadline while the outcome is unknown or the rejection is transient. */
    private CompletionStage<Outcome<R>> persist(
            Function<Duration, CompletionStage<Outcome<R>>> ask, long endNanos) {
        return ask.apply(Duration.ofNanos(endNanos - clock.nanos()))
                .thenCompose(
                        outcome -> {
                            long left = endNanos - clock.nanos() - PAUSE.toNanos();
                            if (left <= 0 || isFinal(outcome)) return settled(outcome);
                            CompletableFuture<Outcome<R>> later = new CompletableFuture<>();
                            Runnable again =
                                    () ->
                                            persist(ask, endNanos)
                                                    .thenAccept(
                                                            o -> later.complete(both(outcome, o)));
                            clock.after(PAUSE, again);
                            return later;
                        });
    }

    /** Stays unknown if an earlier attempt may have been applied, and the last one was rejected. */
    private static <R> Outcome<R> both(Outcome<R> earlier, Outcome<R> last) {
        boolean unknown = earlier instanceof Outcome.Unknown<R>;
        return unknown && last instanceof Outcome.Rejected<R> ? earlier : last;
    }

    private static boolean isFinal(Outcome<?> outcome) {
        if (!(outcome instanceof Outcome.Rejected<?> o)) return outcome instanceof Outcome.Done<?>;
        return !(o.rejection() instanceof Rejection.NotServing)
                && !(o.rejection() instanceof Rejection.Overloaded);
    }

    private synchronized <T> CompletionStage<T> inOrder(Supplier<CompletionStage<T>> work) {
        CompletionStage<T> next =
                last.handle((done, failure) -> done).thenCompose(done -> work.get());
        last = next;
        return next;
    }

    private static <T> CompletionStage<T> settled(T value) {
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
