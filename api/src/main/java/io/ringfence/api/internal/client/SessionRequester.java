package io.ringfence.api.internal.client;

import io.ringfence.api.GroupSession;
import io.ringfence.api.OpenedSession;
import io.ringfence.api.Outcome;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.InSession;
import io.ringfence.protocol.Rejection;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Numbers the commands of one session, and acknowledges those that have an outcome. */
public final class SessionRequester<C, R> implements GroupSession<C, R> {
    /** Opening continues when its first caller has given up, and the next one uses the session. */
    private static final Duration OPEN_TIMEOUT = Duration.ofDays(1);

    private static final long RETRY_MILLIS = 50;

    /** Equal only to itself, like its stage. */
    private record Waiting(CompletableFuture<Outcome<OpenedSession>> open, long bytes) {}

    private final Requester<C, R> requester;
    private final TreeSet<Long> outstanding = new TreeSet<>();

    /** The commands that wait for the session to open, in order. */
    private final Set<Waiting> waiting = new LinkedHashSet<>();

    private final long waitingBytesMax;
    private long waitingBytes;
    private CompletableFuture<Outcome<OpenedSession>> opening;
    private Optional<Rejection> closedWith = Optional.empty();
    private long last;

    /**
     * @param waitingBytesMax the limit for the commands that wait for the session to open
     */
    public SessionRequester(Requester<C, R> requester, long waitingBytesMax) {
        this.requester = requester;
        this.waitingBytesMax = waitingBytesMax;
    }

    @Override
    public CompletionStage<Outcome<R>> submit(C command, Duration within) {
        Duration limit = Requester.bounded(within);
        long startedNanos = System.nanoTime();
        Outcome<OpenedSession> late =
                new Outcome.Rejected<>(
                        new Rejection.NotServing(
                                "no session was opened within " + limit.toMillis() + " ms"));
        return requester
                .callbacks()
                .completeOnTimeout(awaitOpen(command), late, limit.toNanos())
                .thenCompose(
                        open ->
                                open instanceof Outcome.Done<OpenedSession> o
                                        ? send(o.result(), command, left(limit, startedNanos))
                                        : CompletableFuture.completedFuture(notSent(open)));
    }

    /** A copy of the opening would stay attached to it after its timeout, for up to a day. */
    private CompletableFuture<Outcome<OpenedSession>> awaitOpen(C command) {
        CompletableFuture<Outcome<OpenedSession>> started = opening();
        if (started.isDone()) return started;
        Waiting one = new Waiting(new CompletableFuture<>(), requester.waitingBytes(command));
        synchronized (this) {
            if (started.isDone()) return started;
            if (waitingBytes >= waitingBytesMax) {
                return CompletableFuture.completedFuture(
                        WaitingBytes.overloaded(
                                "commands", waiting.size(), waitingBytes, RETRY_MILLIS));
            }
            waiting.add(one);
            waitingBytes += one.bytes();
        }
        one.open().thenRun(() -> forget(one));
        return one.open();
    }

    private synchronized void forget(Waiting one) {
        waiting.remove(one);
        waitingBytes -= one.bytes();
    }

    private void release(Outcome<OpenedSession> outcome) {
        List<Waiting> all;
        synchronized (this) {
            all = List.copyOf(waiting);
        }
        all.forEach(one -> one.open().complete(outcome));
    }

    @Override
    public CompletionStage<Outcome<EntryId>> close(Duration within) {
        Duration limit = Requester.bounded(within);
        long startedNanos = System.nanoTime();
        CompletableFuture<Outcome<OpenedSession>> started;
        synchronized (this) {
            closedWith = Optional.of(new Rejection.BadRequest("the session was closed"));
            started = opening;
        }
        if (started == null) return nothingToClose();
        return requester
                .callbacks()
                .completeOnTimeout(started.copy(), null, limit.toNanos())
                .thenCompose(
                        open ->
                                open == null
                                        ? closeOnceOpen(started)
                                        : close(open, left(limit, startedNanos)));
    }

    private CompletionStage<Outcome<EntryId>> close(Outcome<OpenedSession> open, Duration within) {
        if (!(open instanceof Outcome.Done<OpenedSession> done)) return nothingToClose();
        requester.sessions().remove(done.result().id());
        return requester.closeSession(done.result().id(), within);
    }

    private CompletionStage<Outcome<EntryId>> closeOnceOpen(
            CompletionStage<Outcome<OpenedSession>> started) {
        started.thenAccept(open -> close(open, OPEN_TIMEOUT));
        return CompletableFuture.completedFuture(
                new Outcome.Unknown<>("the session is still opening, and will be closed later"));
    }

    private static CompletionStage<Outcome<EntryId>> nothingToClose() {
        return CompletableFuture.completedFuture(new Outcome.Done<>(EntryId.ZERO, EntryId.ZERO));
    }

    private static Duration left(Duration limit, long startedNanos) {
        return limit.minusNanos(System.nanoTime() - startedNanos);
    }

    /** Starts to open the session at the first command, and again after a failed attempt. */
    private synchronized CompletableFuture<Outcome<OpenedSession>> opening() {
        if (closedWith.isPresent()) {
            return CompletableFuture.completedFuture(new Outcome.Rejected<>(closedWith.get()));
        }
        boolean failed =
                opening != null
                        && opening.isDone()
                        && !(opening.join() instanceof Outcome.Done<OpenedSession>);
        if (opening == null || failed) {
            opening =
                    requester
                            .openSession(OPEN_TIMEOUT)
                            .thenApply(this::opened)
                            .toCompletableFuture();
            opening.thenAccept(this::release);
        }
        return opening;
    }

    private Outcome<OpenedSession> opened(Outcome<OpenedSession> outcome) {
        if (outcome instanceof Outcome.Done<OpenedSession> o) {
            requester.sessions().add(o.result().id());
        }
        return outcome;
    }

    /** A rejection even if the session may have been opened, because the command was not sent. */
    private static <R> Outcome<R> notSent(Outcome<OpenedSession> open) {
        if (open instanceof Outcome.Rejected<OpenedSession> o) {
            return new Outcome.Rejected<>(o.rejection());
        }
        String why = ((Outcome.Unknown<OpenedSession>) open).reason();
        return new Outcome.Rejected<>(new Rejection.NotServing("no session was opened: " + why));
    }

    private CompletionStage<Outcome<R>> send(OpenedSession open, C command, Duration within) {
        Optional<InSession> numbered;
        synchronized (this) {
            if (closedWith.isPresent()) return rejected(closedWith.get());
            numbered = number(open);
        }
        if (numbered.isEmpty()) return rejected(new Rejection.Overloaded(RETRY_MILLIS));
        InSession session = numbered.get();
        return requester
                .request(session, command, within)
                .thenApply(outcome -> onOutcome(session, outcome));
    }

    /** Empty when as many are outstanding as the replicas remember. */
    private Optional<InSession> number(OpenedSession open) {
        long lowest = outstanding.isEmpty() ? last + 1 : outstanding.first();
        if (last + 1 - lowest >= open.outstandingMax()) return Optional.empty();
        outstanding.add(++last);
        return Optional.of(new InSession(open.id(), last, lowest));
    }

    private synchronized Outcome<R> onOutcome(InSession session, Outcome<R> outcome) {
        outstanding.remove(session.sequence());
        if (outcome instanceof Outcome.Rejected<R> rejected
                && rejected.rejection() instanceof Rejection.SessionExpired) {
            closedWith = Optional.of(rejected.rejection());
            requester.sessions().remove(session.session());
        }
        return outcome;
    }

    private static <R> CompletionStage<Outcome<R>> rejected(Rejection rejection) {
        return CompletableFuture.completedFuture(new Outcome.Rejected<>(rejection));
    }
}
