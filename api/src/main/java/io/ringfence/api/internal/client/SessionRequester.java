package io.ringfence.api.internal.client;

import static io.ringfence.api.internal.client.Requester.rejected;

import io.ringfence.api.GroupSession;
import io.ringfence.api.OpenedSession;
import io.ringfence.api.Outcome;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.InSession;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.internal.effects.Metadata;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Sends the commands of one session. Within its timeout, a command waits for the session to open,
 * for a place in the {@link SessionWindow}, and for the end of a temporary rejection.
 */
public final class SessionRequester<C, R> implements GroupSession<C, R> {
    /** Opening continues when its first caller has given up, and the next one uses the session. */
    private static final Duration OPEN_TIMEOUT = Duration.ofDays(1);

    private static final long RETRY_MILLIS = 50;

    /** Equal only to itself, like its stage. */
    private record Waiting(CompletableFuture<Outcome<OpenedSession>> open, long bytes) {}

    /** Equal only to itself, like its stage, which gives null after the timeout. */
    private record Place(CompletableFuture<InSession> number) {}

    /** {@code number} is 0 for the first attempt. */
    private record Attempt<C>(C command, Metadata metadata, Deadline deadline, int number) {
        Attempt<C> next() {
            return new Attempt<>(command, metadata, deadline, number + 1);
        }
    }

    private final Requester<C, R> requester;
    private final SessionWindow window = new SessionWindow();

    /** The commands that wait for the session to open, in order. */
    private final Set<Waiting> waiting = new LinkedHashSet<>();

    /** The commands that wait for a place in the window, in order. */
    private final Set<Place> unnumbered = new LinkedHashSet<>();

    private final long waitingBytesMax;

    // Of all commands that wait here, also for their next attempt.
    private long waitingBytes;
    private int waitingCount;

    private CompletableFuture<Outcome<OpenedSession>> opening;
    private Optional<Rejection> closedWith = Optional.empty();

    /** Null until the commands that waited for the session have been sent. */
    private volatile OpenedSession opened;

    /**
     * @param waitingBytesMax the limit for the commands that wait
     */
    public SessionRequester(Requester<C, R> requester, long waitingBytesMax) {
        this.requester = requester;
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
        if (known != null) return send(known, new Attempt<>(command, metadata, deadline, 0));
        return requester
                .callbacks()
                .until(deadline, awaitOpen(command), null)
                .thenCompose(
                        open -> afterOpening(open, new Attempt<>(command, metadata, deadline, 0)));
    }

    private CompletionStage<Outcome<R>> afterOpening(
            Outcome<OpenedSession> open, Attempt<C> first) {
        if (open instanceof Outcome.Done<OpenedSession> o) return send(o.result(), first);
        return retry(
                first.command(),
                SessionRetries.pauseAfterOpening(open, first.deadline().left()),
                () -> submit(first.command(), first.metadata(), first.deadline()),
                new Outcome.Rejected<>(notSent(open, first.deadline())));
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
            if (!reserve(one.bytes())) return CompletableFuture.completedFuture(noRoomToWait());
            waiting.add(one);
        }
        one.open().thenRun(() -> forget(one));
        return one.open();
    }

    private synchronized void forget(Waiting one) {
        waiting.remove(one);
        free(one.bytes());
    }

    private synchronized boolean reserve(long bytes) {
        if (waitingBytes >= waitingBytesMax) return false;
        waitingBytes += bytes;
        waitingCount++;
        return true;
    }

    private synchronized void free(long bytes) {
        waitingBytes -= bytes;
        waitingCount--;
    }

    private synchronized <T> Outcome<T> noRoomToWait() {
        return WaitingBytes.overloaded("commands", waitingCount, waitingBytes, RETRY_MILLIS);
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

    private CompletionStage<Outcome<R>> send(OpenedSession open, Attempt<C> attempt) {
        Optional<InSession> numbered;
        synchronized (this) {
            if (closedWith.isPresent()) return rejected(closedWith.get());
            numbered = unnumbered.isEmpty() ? window.next(open) : Optional.empty();
        }
        return numbered.isPresent()
                ? send(open, attempt, numbered.get())
                : sendLater(open, attempt);
    }

    private CompletionStage<Outcome<R>> sendLater(OpenedSession open, Attempt<C> attempt) {
        long bytes = requester.waitingBytes(attempt.command());
        Place place = new Place(new CompletableFuture<>());
        synchronized (this) {
            if (!reserve(bytes)) return CompletableFuture.completedFuture(noRoomToWait());
            unnumbered.add(place);
            fillWindow(open);
        }
        requester
                .callbacks()
                .completeAfter(place.number(), null, attempt.deadline().left().toNanos());
        return place.number()
                .thenCompose(
                        number -> {
                            Optional<Rejection> closed;
                            synchronized (this) {
                                unnumbered.remove(place);
                                free(bytes);
                                closed = closedWith;
                            }
                            if (number == null) {
                                return rejected(new Rejection.Overloaded(RETRY_MILLIS));
                            }
                            if (closed.isEmpty()) return send(open, attempt, number);
                            release(open, number, false);
                            return rejected(closed.get());
                        });
    }

    /** Each command continues in a callback of its own, and not while this object is locked. */
    private synchronized void fillWindow(OpenedSession open) {
        while (!unnumbered.isEmpty()) {
            InSession number = window.next(open).orElse(null);
            if (number == null) return;
            Place place = unnumbered.iterator().next();
            unnumbered.remove(place);
            requester
                    .callbacks()
                    .afterOutcomes(
                            () -> {
                                if (!place.number().complete(number)) {
                                    release(open, number, false);
                                }
                            });
        }
    }

    private synchronized void release(OpenedSession open, InSession number, boolean overflowed) {
        window.release(number, overflowed);
        fillWindow(open);
    }

    private CompletionStage<Outcome<R>> send(
            OpenedSession open, Attempt<C> attempt, InSession number) {
        return requester
                .command(
                        attempt.command(),
                        Optional.of(number),
                        attempt.metadata(),
                        attempt.deadline().left())
                .thenCompose(outcome -> onOutcome(open, attempt, number, outcome));
    }

    private CompletionStage<Outcome<R>> onOutcome(
            OpenedSession open, Attempt<C> attempt, InSession number, Outcome<R> outcome) {
        if (!(outcome instanceof Outcome.Rejected<R> rejected)) {
            release(open, number, false);
            return CompletableFuture.completedFuture(outcome);
        }
        Optional<Duration> pause;
        synchronized (this) {
            if (hasExpired(outcome)) {
                closedWith = Optional.of(rejected.rejection());
                requester.sessions().remove(number.session());
            }
            release(open, number, rejected.rejection() instanceof Rejection.SessionsFull);
            pause =
                    SessionRetries.pause(
                            outcome, attempt.number(), waitingCount, attempt.deadline().left());
        }
        return retry(
                attempt.command(),
                pause,
                () -> send(open, attempt.next()),
                SessionRetries.last(outcome));
    }

    /** Gives {@code otherwise} without a pause, or without room to wait. */
    private CompletionStage<Outcome<R>> retry(
            C command,
            Optional<Duration> pause,
            Supplier<CompletionStage<Outcome<R>>> again,
            Outcome<R> otherwise) {
        if (pause.isEmpty()) return CompletableFuture.completedFuture(otherwise);
        if (pause.get().isZero()) return again.get();
        long bytes = requester.waitingBytes(command);
        if (!reserve(bytes)) return CompletableFuture.completedFuture(otherwise);
        CompletableFuture<Void> over = new CompletableFuture<>();
        requester.callbacks().completeAfter(over, null, pause.get().toNanos());
        return over.thenCompose(
                none -> {
                    free(bytes);
                    return again.get();
                });
    }
}
