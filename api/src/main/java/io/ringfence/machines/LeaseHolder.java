package io.ringfence.machines;

import io.ringfence.api.Outcome;
import io.ringfence.api.Outcome.Done;
import io.ringfence.api.internal.LeaseRenewer;
import io.ringfence.machines.LeaseCommand.Acquire;
import io.ringfence.machines.LeaseCommand.Release;
import io.ringfence.machines.LeaseCommand.Renew;
import io.ringfence.machines.LeaseReply.Fenced;
import io.ringfence.machines.LeaseReply.Granted;
import io.ringfence.protocol.EntryId;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;

/**
 * The client's side of a lease. It fails closed: {@link #token} is present only while this process
 * can tell by its own clock that no other client can hold the lease. There is no token after an
 * unknown outcome, or after a pause beyond the TTL.
 *
 * <pre>{@code
 * var lease = LeaseHolder.of(group::submit, new Acquire("jobs", "worker-7", 10_000));
 * lease.acquire(within).toCompletableFuture().join();           // Done(Granted), or Done(Held)
 * lease.keep(this::stop);                                       // renews it until it is released
 * lease.token().ifPresent(token -> file.append(token, line));   // the file checks the token
 * }</pre>
 *
 * <p>Without {@link #keep} the lease expires, unless you {@link #renew} it. Safe for use by any
 * thread.
 *
 * @param <R> the group's replies
 */
public final class LeaseHolder<R> {
    private static final int RENEWALS = 3;
    private static final int RETRIES = 20;

    private final BiFunction<LeaseCommand, Duration, CompletionStage<Outcome<R>>> submit;
    private final Acquire wanted;
    private final LongSupplier nanoClock;
    private final LeaseRenewer.Timer timer;
    private Optional<LeaseRenewer> renewer = Optional.empty();
    private Optional<LeaseTerm> term = Optional.empty();

    /** Tokens up to this one are abandoned, even if a late response grants them. */
    private EntryId abandonedUpTo = EntryId.ZERO;

    LeaseHolder(
            BiFunction<LeaseCommand, Duration, CompletionStage<Outcome<R>>> submit,
            Acquire wanted,
            LongSupplier nanoClock,
            LeaseRenewer.Timer timer) {
        this.submit = submit;
        this.wanted = wanted;
        this.nanoClock = nanoClock;
        this.timer = timer;
    }

    /**
     * Creates a holder. It does not acquire the lease yet.
     *
     * @param submit sends commands to the group that hosts the leases
     * @param wanted the lease, its holder and its TTL
     */
    public static <R> LeaseHolder<R> of(
            BiFunction<LeaseCommand, Duration, CompletionStage<Outcome<R>>> submit,
            Acquire wanted) {
        return of(submit, wanted, System::nanoTime);
    }

    /**
     * Creates a holder that uses another clock.
     *
     * @param nanoClock must be monotonic and thread-safe
     */
    public static <R> LeaseHolder<R> of(
            BiFunction<LeaseCommand, Duration, CompletionStage<Outcome<R>>> submit,
            Acquire wanted,
            LongSupplier nanoClock) {
        return new LeaseHolder<>(submit, wanted, nanoClock, threads("lease-" + wanted.name()));
    }

    /** Runs each task on its own thread, so that a task that blocks delays no other. */
    private static LeaseRenewer.Timer threads(String name) {
        Executor threads =
                work -> {
                    Thread thread = new Thread(work, name);
                    thread.setDaemon(true);
                    thread.start();
                };
        return (delay, work) ->
                CompletableFuture.delayedExecutor(delay.toNanos(), TimeUnit.NANOSECONDS, threads)
                        .execute(work);
    }

    /** Returns the fencing token, or empty if this process must not act now. Does not block. */
    public synchronized Optional<EntryId> token() {
        return term.filter(t -> !t.isOver(nanoClock.getAsLong())).map(LeaseTerm::token);
    }

    /** How long the {@link #token} stays valid without a renewal; zero if there is no token. */
    public synchronized Duration remaining() {
        long now = nanoClock.getAsLong();
        return term.filter(t -> !t.isOver(now))
                .map(t -> Duration.ofNanos(t.untilNanos() - now))
                .orElse(Duration.ZERO);
    }

    /**
     * Acquires the lease, or reports its holder. Acquiring it again gives a new token, which fences
     * the old one.
     */
    public CompletionStage<Outcome<R>> acquire(Duration within) {
        return send(wanted, within);
    }

    /**
     * Renews the lease after each third of its TTL, until it is released or lost. The renewals
     * continue even if this object is no longer referenced.
     *
     * @param onLost called once, on a thread of its own, if the lease is lost before it is released
     * @throws IllegalStateException if the lease has not been acquired
     */
    public void keep(Runnable onLost) {
        Duration ttl = Duration.ofMillis(wanted.ttlMillis());
        var schedule =
                new LeaseRenewer.Schedule(
                        ttl.dividedBy(RENEWALS), ttl.dividedBy(RETRIES), nanoClock, timer);
        LeaseRenewer started =
                new LeaseRenewer(schedule, this::remaining, this::renewIfHeld, onLost);
        synchronized (this) {
            requireToken();
            renewer.ifPresent(LeaseRenewer::stop);
            renewer = Optional.of(started);
        }
        started.start(ttl.minus(remaining()));
    }

    /**
     * Renews the lease once, for its original TTL. The group decides whether the lease has already
     * expired.
     *
     * @throws IllegalStateException if the lease has not been acquired
     */
    public CompletionStage<Outcome<R>> renew(Duration within) {
        return renew(requireToken(), within);
    }

    /** Completes with whether the group granted the renewal. Sends nothing without a token. */
    private CompletionStage<Boolean> renewIfHeld(Duration within) {
        Optional<EntryId> token = token();
        if (token.isEmpty()) return CompletableFuture.completedFuture(false);
        return renew(token.get(), within)
                .thenApply(o -> o instanceof Done<R> done && done.result() instanceof Granted);
    }

    private CompletionStage<Outcome<R>> renew(EntryId token, Duration within) {
        OptionalLong ttl = OptionalLong.of(wanted.ttlMillis());
        return send(new Renew(wanted.name(), token, ttl), within);
    }

    /**
     * Releases the lease. There is no token from this call on. Call it again if the outcome is
     * unknown.
     *
     * @throws IllegalStateException if the lease has never been acquired
     */
    public CompletionStage<Outcome<R>> release(Duration within) {
        EntryId token = lastToken();
        stopRenewing();
        abandon(token);
        return send(new Release(wanted.name(), token), within);
    }

    private synchronized void stopRenewing() {
        renewer.ifPresent(LeaseRenewer::stop);
        renewer = Optional.empty();
    }

    private synchronized EntryId lastToken() {
        return term.isEmpty() && !abandonedUpTo.equals(EntryId.ZERO)
                ? abandonedUpTo
                : requireToken();
    }

    private synchronized EntryId requireToken() {
        return term.map(LeaseTerm::token)
                .orElseThrow(
                        () ->
                                new IllegalStateException(
                                        wanted.holder() + " does not hold " + wanted.name()));
    }

    private CompletionStage<Outcome<R>> send(LeaseCommand command, Duration within) {
        long sentNanos = nanoClock.getAsLong();
        CompletableFuture<Outcome<R>> result = new CompletableFuture<>();
        submit.apply(command, within)
                .whenComplete(
                        (outcome, failure) -> {
                            if (failure != null) {
                                result.completeExceptionally(failure);
                                return;
                            }
                            onOutcome(command, sentNanos, outcome);
                            result.complete(outcome);
                        });
        return result;
    }

    private void onOutcome(LeaseCommand command, long sentNanos, Outcome<R> outcome) {
        if (!(outcome instanceof Done<R> done)) return;
        if (done.result() instanceof Granted granted) onGranted(LeaseTerm.of(sentNanos, granted));
        else if (done.result() instanceof Fenced && command instanceof Renew renew) {
            abandon(renew.token());
        }
    }

    private synchronized void onGranted(LeaseTerm granted) {
        if (granted.token().compareTo(abandonedUpTo) <= 0) return;
        Optional<LeaseTerm> same = term.filter(t -> t.token().equals(granted.token()));
        boolean older = term.filter(t -> t.token().compareTo(granted.token()) > 0).isPresent();
        if (!older) term = Optional.of(same.map(granted::longer).orElse(granted));
    }

    private synchronized void abandon(EntryId token) {
        if (token.compareTo(abandonedUpTo) > 0) abandonedUpTo = token;
        term = term.filter(t -> t.token().compareTo(token) > 0);
    }
}
