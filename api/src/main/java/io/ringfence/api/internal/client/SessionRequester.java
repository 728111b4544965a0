package io.ringfence.api.internal.client;

import static io.ringfence.api.internal.client.Requester.rejected;

import io.ringfence.api.GroupSession;
import io.ringfence.api.OpenedSession;
import io.ringfence.api.Outcome;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.InSession;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.effects.Metadata;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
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
    private final UpgradeWaits upgrade;

    /** In the order of their numbers. */
    private final Set<Long> outstanding = new LinkedHashSet<>();

    /** The commands that wait for the session to open, in order. */
    private final Set<Waiting> waiting = new LinkedHashSet<>();

    private final long waitingBytesMax;
    private long waitingBytes;
    private CompletableFuture<Outcome<OpenedSession>> opening;
    private Optional<Rejection> closedWith = Optional.empty();
    private long last;

    /** Null until the commands that waited for the session have been sent. */
    private volatile OpenedSession opened;

    /**
     * @param waitingBytesMax the limit for the commands that wait for the session to open
     */
    public SessionRequester(Requester<C, R> requester, long waitingBytesMax) {
        this.requester = requester;
        this.upgrade = new UpgradeWaits(requester.callbacks());
        this.waitingBytesMax = waitingBytesMax;
    }

    @Override
    public CompletionStage<Outcome<R>> submit(C command, Duration within) {
        return submit(command, Map.of(), within);
    }

    @Override
    public CompletionStage<Outcome<R>> submit(
            C command, Map<String, String> metadata, Duration within) {
        Deadline deadline = Deadline.after(within);
        return requester
                .submissions()
                .submit(command, metadata, all -> submit(command, all, deadline));
    }

    /** For a command that is already observed, and has spent some of its time. */
    public CompletionStage<Outcome<R>> submit(C command, Metadata metadata, Deadline deadline) {
        OpenedSession known = opened;
        if (known != null) return send(known, command, metadata, deadline);
        return requester
                .callbacks()
                .until(deadline, awaitOpen(command), null)
                .thenCompose(
                        open ->
                                open instanceof Outcome.Done<OpenedSession> o
                                        ? send(o.result(), command, metadata, deadline)
                                        : rejected(notSent(open, deadline)));
    }

    /** If the session has expired, the command was not applied, and another session may retry. */
    public static boolean hasExpired(Outcome<?> outcome) {
        return outcome instanceof Outcome.Rejected<?> rejected
                && rejected.rejection() instanceof Rejection.SessionExpired;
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
        if (outcome instanceof Outcome.Done<OpenedSession> done) opened = done.result();
    }

    @Override
    public CompletionStage<Outcome<EntryId>> close(Duration within) {
        Deadline deadline = Deadline.after(within);
        CompletableFuture<Outcome<OpenedSession>> started;
        synchronized (this) {
            closedWith = Optional.of(new Rejection.BadRequest("the session was closed"));
            started = opening;
        }
        if (started == null) return nothingToClose();
        CompletableFuture<Outcome<OpenedSession>> inTime =
                requester.callbacks().until(deadline, started.copy(), null);
        return Callbacks.detached(
                inTime.thenCompose(
                        open ->
                                open == null
                                        ? closeOnceOpen(started)
                                        : close(open, deadline.left())));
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

    /** Starts to open the session at the first command, and again after a failed attempt. */
    private synchronized CompletableFuture<Outcome<OpenedSession>> opening() {
        if (closedWith.isPresent()) return rejected(closedWith.get());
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

    /**
     * A rejection even if the session may have been opened, because the command was not sent.
     *
     * @param open null if the deadline came first
     */
    private static Rejection notSent(Outcome<OpenedSession> open, Deadline deadline) {
        if (open instanceof Outcome.Rejected<OpenedSession> o) return o.rejection();
        return new Rejection.NotServing(
                open instanceof Outcome.Unknown<OpenedSession> o
                        ? "no session was opened: " + o.reason()
                        : "no session was opened within " + deadline.timeout().toMillis() + " ms");
    }

    private CompletionStage<Outcome<R>> send(
            OpenedSession open, C command, Metadata metadata, Deadline deadline) {
        Optional<InSession> numbered;
        synchronized (this) {
            if (closedWith.isPresent()) return rejected(closedWith.get());
            numbered = number(open);
        }
        if (numbered.isEmpty()) return rejected(new Rejection.Overloaded(RETRY_MILLIS));
        InSession session = numbered.get();
        return requester
                .command(command, numbered, metadata, deadline.left())
                .thenCompose(
                        outcome -> {
                            onOutcome(session, outcome);
                            if (!(outcome instanceof Outcome.Rejected<R> o
                                    && o.rejection().awaitsUpgrade())) {
                                return CompletableFuture.completedFuture(outcome);
                            }
                            return upgrade.pause(deadline)
                                    .thenCompose(
                                            again ->
                                                    again
                                                            ? send(
                                                                    open, command, metadata,
                                                                    deadline)
                                                            : CompletableFuture.completedFuture(
                                                                    outcome));
                        });
    }

    /** Empty when as many are outstanding as the replicas remember. */
    private Optional<InSession> number(OpenedSession open) {
        long lowest = outstanding.isEmpty() ? last + 1 : outstanding.iterator().next();
        if (last + 1 - lowest >= open.outstandingMax()) return Optional.empty();
        outstanding.add(++last);
        return Optional.of(new InSession(open.id(), last, lowest));
    }

    private synchronized void onOutcome(InSession session, Outcome<R> outcome) {
        outstanding.remove(session.sequence());
        if (outcome instanceof Outcome.Rejected<R> rejected
                && rejected.rejection() instanceof Rejection.SessionExpired) {
            closedWith = Optional.of(rejected.rejection());
            requester.sessions().remove(session.session());
        }
    }
}
