package io.ringfence.api.internal.client;

import io.ringfence.api.Outcome;
import io.ringfence.api.internal.wire.Operation;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.internal.Describe;
import io.ringfence.protocol.internal.effects.OutboxQueue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The requests of this JVM's clients that have no outcome yet; each gets exactly one. A session
 * command is resent until its deadline, because it is deduplicated. Any other command is held by at
 * most one receiver at a time. Not thread-safe.
 *
 * @param <T> a receiver of requests: a leader, or a node that knows the leader
 */
public final class PendingRequests<T> {
    /** The initial wait for a response before a session command is resent. Doubles. */
    private static final long RESEND_MILLIS = 2_000;

    /** The base of the backoff before a resend, after a response that was not final. */
    private static final long BACKOFF_MILLIS = 50;

    private static final int DOUBLINGS_MAX = 5;

    /** The longest pause before a request that waits for room in the log is offered again. */
    private static final long ROOM_POLL_MILLIS = 200;

    /** How long the messages of a terminated receiver may still be in flight. */
    public static final Duration LATE_MESSAGE_WINDOW = Duration.ofSeconds(2);

    /**
     * @param at the current receiver; empty while the request waits
     * @param reason why the request waits
     * @param due when the request is resent
     * @param sent how often the request was sent
     * @param maybeApplied whether the request may have been applied already
     */
    public record PendingRequest<T>(
            long id,
            ClientRequest request,
            long deadlineMillis,
            Optional<T> at,
            String reason,
            long due,
            int sent,
            boolean maybeApplied) {
        public Operation operation() {
            return request.operation();
        }

        /** Whether it can go to another receiver while the first may still act on it. */
        private boolean isRepeatable() {
            return !operation().isWrite() || operation().isRepeatableWrite();
        }

        private PendingRequest<T> at(T target, long nowMillis) {
            long again = nowMillis + (RESEND_MILLIS << Math.min(sent, DOUBLINGS_MAX));
            return moved(Optional.of(target), reason, again, sent + 1, maybeApplied);
        }

        private PendingRequest<T> requeued(String why) {
            return moved(Optional.empty(), why, due, sent, maybeApplied);
        }

        /** The receiver has certainly not acted on this copy, so the attempt does not count. */
        private PendingRequest<T> declined(String why, long due) {
            return moved(Optional.empty(), why, due, sent - 1, maybeApplied);
        }

        /** The previous receiver may still act on the request. */
        private PendingRequest<T> requeuedInDoubt(String why, long due) {
            return moved(Optional.empty(), why, due, sent, operation().isWrite());
        }

        private PendingRequest<T> moved(
                Optional<T> to, String why, long due, int sent, boolean inDoubt) {
            return new PendingRequest<>(id, request, deadlineMillis, to, why, due, sent, inDoubt);
        }
    }

    /** Requests that were never sent, in arrival order. All are newer than the waiting ones. */
    private List<PendingRequest<T>> fresh = new ArrayList<>();

    private final TreeMap<Long, PendingRequest<T>> waiting = new TreeMap<>();
    private final Map<Long, PendingRequest<T>> inFlight = new LinkedHashMap<>();

    /** Requests in backoff. They move to {@link #waiting} when they are due. */
    private final TreeMap<Long, PendingRequest<T>> paused = new TreeMap<>();

    /** Receivers that terminated recently. */
    private final Set<Object> ended = new HashSet<>();

    private final String unsentReason;
    private Optional<String> heldBack = Optional.empty();
    private long bytes;
    private long last;
    private long nowMillis;
    private long roomPollAtMillis = Long.MIN_VALUE;

    /** Why requests wait for room in the log, until they are offered again. */
    private Optional<String> lackOfRoom = Optional.empty();

    /**
     * @param first a random number, so that late responses to an earlier instance match no request
     * @param unsentReason the reason given for a request that was never sent
     */
    public PendingRequests(long first, String unsentReason) {
        this.last = first >>> 2;
        this.unsentReason = unsentReason;
    }

    public int size() {
        return fresh.size() + waiting.size() + inFlight.size() + paused.size();
    }

    /** The size of all requests, by {@link WaitingBytes}. */
    long bytes() {
        return bytes;
    }

    /** Whether the request fits below both limits. Otherwise it is rejected as overloaded. */
    public boolean admits(ClientRequest request, int countMax, long bytesMax, Duration retry) {
        Payload payload = request.operation().payload();
        if (size() < countMax && WaitingBytes.fits(payload, bytes, bytesMax)) return true;
        request.outcome()
                .accept(WaitingBytes.overloaded("requests", size(), bytes, retry.toMillis()));
        return false;
    }

    public void add(ClientRequest request, long nowMillis) {
        this.nowMillis = nowMillis;
        bytes += WaitingBytes.of(request);
        long id = ++last;
        long deadline = nowMillis + request.within().toMillis();
        PendingRequest<T> added =
                new PendingRequest<>(
                        id, request, deadline, Optional.empty(), unsentReason, nowMillis, 0, false);
        // A session rejects its commands once too many have overtaken an earlier one.
        if (lackOfRoom.isPresent()
                && request.operation().session().isPresent()
                && hasTimeToWait(added)) {
            paused.put(
                    id,
                    added.moved(Optional.empty(), lackOfRoom.get(), roomPollAtMillis, 0, false));
        } else {
            fresh.add(added);
        }
    }

    private boolean hasTimeToWait(PendingRequest<T> pending) {
        return pending.deadlineMillis() - nowMillis > 2 * ROOM_POLL_MILLIS;
    }

    /** The receiver's backlog is full. That is why requests wait, until the next are assigned. */
    public void holdBack() {
        holdBack("the node that serves the group has not received earlier requests");
    }

    /** Says why requests wait, until the next are assigned. */
    public void holdBack(String reason) {
        heldBack = Optional.of(reason);
    }

    /**
     * Assigns all waiting requests to the receiver, and returns them in arrival order. Returns none
     * if the receiver has terminated.
     */
    public List<PendingRequest<T>> assignAllTo(T target) {
        heldBack = Optional.empty();
        if (hasEnded(target) || (fresh.isEmpty() && waiting.isEmpty())) return List.of();
        List<PendingRequest<T>> all = fresh;
        fresh = new ArrayList<>();
        all.addAll(0, waiting.values());
        waiting.clear();
        for (PendingRequest<T> pending : all) {
            inFlight.put(pending.id(), pending.at(target, nowMillis));
        }
        return all;
    }

    /** Handles a response. A request that was rejected for lack of a leader waits for the next. */
    public void settle(long id, Outcome<Payload> outcome) {
        PendingRequest<T> pending = inFlight.remove(id);
        if (pending == null) settleLate(id, outcome);
        else if (isNotServing(outcome)) waiting.put(id, pending.requeued(reasonOf(outcome)));
        else if (mayWait(outcome)) awaitRoom(pending, outcome);
        else if (needsResend(pending, outcome)) pause(pending, reasonOf(outcome));
        else complete(pending, outcome);
    }

    /** A retry time of 0 means that a snapshot or a transfer will free log space (ADR 0063). */
    private static boolean mayWait(Outcome<Payload> outcome) {
        return outcome instanceof Outcome.Rejected<Payload> rejected
                && rejected.rejection() instanceof Rejection.Overloaded overloaded
                && overloaded.retryAfterMillis() == 0;
    }

    /** Gives up before the deadline, at which a request in flight would be unknown. */
    private void awaitRoom(PendingRequest<T> pending, Outcome<Payload> outcome) {
        String reason = ((Outcome.Rejected<Payload>) outcome).rejection().reason();
        if (hasTimeToWait(pending)) {
            lackOfRoom = Optional.of(reason);
            paused.put(pending.id(), pending.declined(reason, nextRoomPollMillis()));
        } else {
            Rejection overloaded = new Rejection.Overloaded(ROOM_POLL_MILLIS, reason, false);
            complete(pending, new Outcome.Rejected<>(overloaded));
        }
    }

    /**
     * All requests that wait for room are offered together, so that the oldest get what there is.
     * The pause varies, or a node that polls just after another one would never find any.
     */
    private long nextRoomPollMillis() {
        if (roomPollAtMillis <= nowMillis) {
            long earlyMillis = new SplittableRandom(last + nowMillis).nextLong(ROOM_POLL_MILLIS);
            roomPollAtMillis = nowMillis + ROOM_POLL_MILLIS - earlyMillis;
        }
        return roomPollAtMillis;
    }

    /** After a request was taken back, only {@code Done} for a session command completes it. */
    private void settleLate(long id, Outcome<Payload> outcome) {
        TreeMap<Long, PendingRequest<T>> where = paused.containsKey(id) ? paused : waiting;
        PendingRequest<T> pending = where.get(id);
        if (pending == null || !(outcome instanceof Outcome.Done<Payload>)) return;
        if (pending.operation().session().isEmpty()) return;
        where.remove(id);
        complete(pending, outcome);
    }

    /** Whether a repeatable write has to be resent after this outcome. */
    private static boolean needsResend(PendingRequest<?> pending, Outcome<Payload> outcome) {
        if (!pending.operation().isRepeatableWrite()) return false;
        if (outcome instanceof Outcome.Unknown<Payload>) return true;
        if (!pending.maybeApplied() || !(outcome instanceof Outcome.Rejected<Payload> o)) {
            return false;
        }
        // Room may never come, and the session acknowledges nothing past a command that waits.
        if (o.rejection().full()
                || o.rejection() instanceof Rejection.SessionsFull
                || OutboxQueue.isCauseOf(o.rejection())) {
            return pending.sent() <= DOUBLINGS_MAX;
        }
        return o.rejection() instanceof Rejection.Overloaded;
    }

    private void pause(PendingRequest<T> pending, String reason) {
        long due = nowMillis + (BACKOFF_MILLIS << Math.min(pending.sent(), DOUBLINGS_MAX));
        paused.put(pending.id(), pending.requeuedInDoubt(reason, due));
    }

    static boolean isNotServing(Outcome<Payload> outcome) {
        return outcome instanceof Outcome.Rejected<Payload> rejected
                && rejected.rejection() instanceof Rejection.NotServing;
    }

    private static String reasonOf(Outcome<Payload> outcome) {
        if (outcome instanceof Outcome.Unknown<Payload> o) return o.reason();
        Rejection rejection = ((Outcome.Rejected<Payload>) outcome).rejection();
        return rejection instanceof Rejection.NotServing n
                ? n.reason()
                : Describe.rejection(rejection);
    }

    /** The receiver accepts no more requests. Its earlier responses may still be in flight. */
    public void ended(Object target) {
        ended.add(target);
    }

    /**
     * Call {@link #LATE_MESSAGE_WINDOW} after {@link #ended}. A receiver that still sends then is
     * alive.
     */
    public void forget(Object target) {
        ended.remove(target);
    }

    /** A termination notice may overtake the receiver's last messages, which must not revive it. */
    public boolean hasEnded(Object target) {
        return ended.contains(target);
    }

    /** The receiver will never respond. Its requests are retried if repeatable, else unknown. */
    public void gone(Object target, String reason) {
        for (PendingRequest<T> pending : inFlightTo(target)) {
            inFlight.remove(pending.id());
            if (pending.isRepeatable()) requeue(pending, reason);
            else complete(pending, new Outcome.Unknown<>(reason));
        }
    }

    private void requeue(PendingRequest<T> pending, String reason) {
        waiting.put(pending.id(), pending.requeuedInDoubt(reason, nowMillis));
    }

    public Optional<T> receiverOf(long id) {
        return Optional.ofNullable(inFlight.get(id)).flatMap(PendingRequest::at);
    }

    /** The receivers with requests in flight. */
    public Set<T> receivers() {
        Set<T> receivers = new LinkedHashSet<>();
        for (PendingRequest<T> pending : inFlight.values()) receivers.add(pending.at().get());
        return receivers;
    }

    private List<PendingRequest<T>> inFlightTo(Object target) {
        return inFlight.values().stream().filter(e -> e.at().get().equals(target)).toList();
    }

    /** Takes back all repeatable requests in flight, so that they can go to another receiver. */
    public void takeBack(String reason) {
        takeBack(List.copyOf(inFlight.values()), reason);
    }

    /** Takes back the repeatable requests of one receiver. */
    public void takeBackFrom(Object target, String reason) {
        takeBack(inFlightTo(target), reason);
    }

    private void takeBack(List<PendingRequest<T>> all, String reason) {
        for (PendingRequest<T> pending : all) {
            if (!pending.isRepeatable()) continue;
            inFlight.remove(pending.id());
            requeue(pending, reason);
        }
    }

    public void expire(long nowMillis) {
        this.nowMillis = nowMillis;
        moveFreshToWaiting();
        if (roomPollAtMillis <= nowMillis) lackOfRoom = Optional.empty();
        if (isNothingDue()) return;
        for (PendingRequest<T> late : overdue()) {
            long id = late.id();
            PendingRequest<T> unsent = waiting.remove(id);
            if (unsent == null) unsent = paused.remove(id);
            if (unsent != null) complete(unsent, giveUp(unsent, heldBack.orElse(unsent.reason())));
            else expireInFlight(inFlight.remove(id));
        }
        resend();
    }

    /** The usual case, which a node checks at each tick for each group. */
    private boolean isNothingDue() {
        for (PendingRequest<T> each : inFlight.values()) {
            if (Math.min(each.due(), each.deadlineMillis()) <= nowMillis) return false;
        }
        return waiting.isEmpty() && paused.isEmpty();
    }

    private void moveFreshToWaiting() {
        for (PendingRequest<T> pending : fresh) waiting.put(pending.id(), pending);
        fresh.clear();
    }

    /** Scanning at each tick costs less than keeping all requests sorted by deadline. */
    private List<PendingRequest<T>> overdue() {
        return Stream.of(waiting, paused, inFlight)
                .flatMap(some -> some.values().stream())
                .filter(pending -> pending.deadlineMillis() <= nowMillis)
                .sorted(
                        Comparator.<PendingRequest<T>>comparingLong(PendingRequest::deadlineMillis)
                                .thenComparingLong(PendingRequest::id))
                .toList();
    }

    private void expireInFlight(PendingRequest<T> pending) {
        String reason = "no answer within " + pending.request().within().toMillis() + " ms";
        complete(pending, withoutResponse(pending, reason));
    }

    /** The outcome of a request in flight that gets no response. */
    private static Outcome<Payload> withoutResponse(PendingRequest<?> pending, String reason) {
        return pending.operation().isWrite() ? new Outcome.Unknown<>(reason) : notServing(reason);
    }

    /** Requeues the requests whose backoff is over, and repeatable writes that got no response. */
    private void resend() {
        for (PendingRequest<T> pending : List.copyOf(paused.values())) {
            if (pending.due() > nowMillis) continue;
            paused.remove(pending.id());
            waiting.put(pending.id(), pending);
        }
        List<PendingRequest<T>> timedOut =
                inFlight.values().stream()
                        .filter(e -> e.due() <= nowMillis && e.operation().isRepeatableWrite())
                        .toList();
        for (PendingRequest<T> pending : timedOut) {
            inFlight.remove(pending.id());
            requeue(pending, "no answer");
        }
    }

    /** The outcome of a request that is not in flight. */
    private static Outcome<Payload> giveUp(PendingRequest<?> pending, String reason) {
        return pending.maybeApplied() ? new Outcome.Unknown<>(reason) : notServing(reason);
    }

    /** Completes all requests, because no receiver will ever take them. */
    public void giveUp(String reason) {
        giveUpUnsent(reason);
        for (PendingRequest<T> pending : List.copyOf(inFlight.values())) {
            complete(pending, withoutResponse(pending, reason));
        }
        inFlight.clear();
    }

    /** Completes the requests that are not in flight. The others may still get a response. */
    public void giveUpUnsent(String reason) {
        moveFreshToWaiting();
        for (TreeMap<Long, PendingRequest<T>> unsent : List.of(waiting, paused)) {
            for (PendingRequest<T> pending : List.copyOf(unsent.values())) {
                complete(pending, giveUp(pending, reason));
            }
            unsent.clear();
        }
    }

    private static Outcome<Payload> notServing(String reason) {
        return new Outcome.Rejected<>(new Rejection.NotServing(reason));
    }

    private void complete(PendingRequest<T> pending, Outcome<Payload> outcome) {
        bytes -= WaitingBytes.of(pending.request());
        pending.request().outcome().accept(finalOutcome(pending, outcome));
    }

    /**
     * After a copy of a command may have been applied, only the state machine's own rejection is
     * final: the session remembers it, and gives it to every copy. Any other rejection concerns the
     * last copy alone.
     */
    private static Outcome<Payload> finalOutcome(
            PendingRequest<?> pending, Outcome<Payload> outcome) {
        if (!pending.maybeApplied()
                || !(outcome instanceof Outcome.Rejected<Payload> rejected)
                || rejected.rejection() instanceof Rejection.Failed) {
            return outcome;
        }
        return new Outcome.Unknown<>(
                "an earlier attempt may have been applied, and the last one was rejected: "
                        + rejected.rejection().reason());
    }
}
