package io.ringfence.api.internal.client;

import io.ringfence.api.Outcome;
import io.ringfence.protocol.Describe;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Rejection;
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
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The requests of this JVM's clients that have no outcome yet; each gets exactly one. A command of
 * a session is sent again until its time is over, for it is applied once; of another one, whoever
 * was handed it is the only one that has it. For one thread at a time.
 *
 * @param <T> where requests are handed to: a leader, or a node that knows it
 */
public final class PendingRequests<T> {
    /** How long to wait for an answer before a command of a session is sent again. Doubles. */
    private static final long RESEND_MILLIS = 2_000;

    /** The pause before it is, once it was answered without being settled; doubles. */
    private static final long PAUSE_MILLIS = 50;

    private static final int DOUBLINGS_MAX = 5;

    /** After a receiver's end, what it had sent before arrives within this time. */
    public static final Duration LAST_WORDS = Duration.ofSeconds(2);

    /**
     * One request.
     *
     * @param at who has it now; empty while it waits
     * @param reason why it waits
     * @param due when it is sent again
     * @param sent how often it was handed to somebody
     * @param doubtful whether it may have been applied already
     */
    public record PendingRequest<T>(
            long id,
            ClientRequest request,
            long deadlineMillis,
            Optional<T> at,
            String reason,
            long due,
            int sent,
            boolean doubtful) {
        private PendingRequest<T> at(T target, long nowMillis) {
            long again = nowMillis + (RESEND_MILLIS << Math.min(sent, DOUBLINGS_MAX));
            return new PendingRequest<>(
                    id,
                    request,
                    deadlineMillis,
                    Optional.of(target),
                    reason,
                    again,
                    sent + 1,
                    doubtful);
        }

        private PendingRequest<T> back(String why) {
            return new PendingRequest<>(
                    id, request, deadlineMillis, Optional.empty(), why, due, sent, doubtful);
        }

        /** The previous receiver may still act on the request. */
        private PendingRequest<T> backInDoubt(String why, long due) {
            return new PendingRequest<>(
                    id,
                    request,
                    deadlineMillis,
                    Optional.empty(),
                    why,
                    due,
                    sent,
                    request.changes());
        }
    }

    /**
     * Were never handed to anybody, in the order of their arrival. All are newer than those that
     * wait.
     */
    private List<PendingRequest<T>> fresh = new ArrayList<>();

    private final TreeMap<Long, PendingRequest<T>> waiting = new TreeMap<>();
    private final Map<Long, PendingRequest<T>> handed = new LinkedHashMap<>();

    /** Wait for a while before they wait for somebody to be handed to. */
    private final TreeMap<Long, PendingRequest<T>> paused = new TreeMap<>();

    /** Who ended a moment ago. */
    private final Set<Object> ended = new HashSet<>();

    private final String idle;
    private long last;
    private long nowMillis;

    /**
     * @param first a random number, so that late answers to an earlier instance match no request
     * @param idle why a request waits that was never sent
     */
    public PendingRequests(long first, String idle) {
        this.last = first >>> 2;
        this.idle = idle;
    }

    public int size() {
        return fresh.size() + waiting.size() + handed.size() + paused.size();
    }

    public void add(ClientRequest request, long nowMillis) {
        this.nowMillis = nowMillis;
        long id = ++last;
        long deadline = nowMillis + request.within().toMillis();
        fresh.add(
                new PendingRequest<>(
                        id, request, deadline, Optional.empty(), idle, nowMillis, 0, false));
    }

    /**
     * All that wait, in the order they came; from now on that one has them. None if it ended: it
     * would never answer.
     */
    public List<PendingRequest<T>> handAllTo(T target) {
        if (hasEnded(target) || (fresh.isEmpty() && waiting.isEmpty())) return List.of();
        List<PendingRequest<T>> all = fresh;
        fresh = new ArrayList<>();
        all.addAll(0, waiting.values());
        waiting.clear();
        for (PendingRequest<T> pending : all) {
            handed.put(pending.id(), pending.at(target, nowMillis));
        }
        return all;
    }

    /** A request that was certainly not applied, for want of a leader, waits for the next one. */
    public void settle(long id, Outcome<Payload> outcome) {
        PendingRequest<T> pending = handed.remove(id);
        if (pending == null) settleLate(id, outcome);
        else if (isNotServing(outcome)) waiting.put(id, pending.back(reasonOf(outcome)));
        else if (goesOn(pending, outcome)) pause(pending, reasonOf(outcome));
        else end(pending, outcome);
    }

    /** It was taken back meanwhile: the first answer counts, and an earlier refusal does not. */
    private void settleLate(long id, Outcome<Payload> outcome) {
        TreeMap<Long, PendingRequest<T>> where = paused.containsKey(id) ? paused : waiting;
        PendingRequest<T> pending = where.get(id);
        if (pending == null || !(outcome instanceof Outcome.Done<Payload>)) return;
        if (pending.request().session().isEmpty()) return;
        where.remove(id);
        end(pending, outcome);
    }

    /** Whether a command of a session, so answered, is to be sent again. */
    private static boolean goesOn(PendingRequest<?> pending, Outcome<Payload> outcome) {
        if (!pending.request().repeatableWrite()) return false;
        if (outcome instanceof Outcome.Unknown<Payload>) return true;
        boolean full =
                outcome instanceof Outcome.Rejected<Payload> o
                        && (o.rejection() instanceof Rejection.Overloaded
                                || o.rejection() instanceof Rejection.SessionsFull);
        return full && pending.doubtful();
    }

    private void pause(PendingRequest<T> pending, String reason) {
        long due = nowMillis + (PAUSE_MILLIS << Math.min(pending.sent(), DOUBLINGS_MAX));
        paused.put(pending.id(), pending.backInDoubt(reason, due));
    }

    private static boolean isNotServing(Outcome<Payload> outcome) {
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

    /** That receiver takes nothing more. Answers that it gave before may still be on the way. */
    public void ended(Object target) {
        ended.add(target);
    }

    /** {@link #LAST_WORDS} after its end. If it is still heard then, the news of that was wrong. */
    public void forget(Object target) {
        ended.remove(target);
    }

    /** Its end may be heard of before its last words, which then count for nothing. */
    public boolean hasEnded(Object target) {
        return ended.contains(target);
    }

    /** That receiver will not answer any more. The outcome of its commands is unknown. */
    public void gone(Object target, String reason) {
        for (PendingRequest<T> pending : handedTo(target)) {
            handed.remove(pending.id());
            if (pending.request().repeatable()) waitAgain(pending, reason);
            else end(pending, new Outcome.Unknown<>(reason));
        }
    }

    private void waitAgain(PendingRequest<T> pending, String reason) {
        waiting.put(pending.id(), pending.backInDoubt(reason, nowMillis));
    }

    /** The receiver that has that request now, if any. */
    public Optional<T> holderOf(long id) {
        return Optional.ofNullable(handed.get(id)).flatMap(PendingRequest::at);
    }

    /** All who have a request now. */
    public Set<T> holders() {
        Set<T> holders = new LinkedHashSet<>();
        for (PendingRequest<T> pending : handed.values()) holders.add(pending.at().get());
        return holders;
    }

    private List<PendingRequest<T>> handedTo(Object target) {
        return handed.values().stream().filter(e -> e.at().get().equals(target)).toList();
    }

    /**
     * A query changes nothing, and a command of a session is applied once: another may be asked
     * without waiting for the first.
     */
    public void takeBack(String reason) {
        takeBack(List.copyOf(handed.values()), reason);
    }

    /** The same for what that receiver has. */
    public void takeBackFrom(Object target, String reason) {
        takeBack(handedTo(target), reason);
    }

    private void takeBack(List<PendingRequest<T>> all, String reason) {
        for (PendingRequest<T> pending : all) {
            if (!pending.request().repeatable()) continue;
            handed.remove(pending.id());
            waitAgain(pending, reason);
        }
    }

    public void expire(long nowMillis) {
        this.nowMillis = nowMillis;
        waitWithFresh();
        for (PendingRequest<T> late : overdue()) {
            long id = late.id();
            PendingRequest<T> unsent = waiting.remove(id);
            if (unsent == null) unsent = paused.remove(id);
            if (unsent != null) end(unsent, giveUp(unsent, unsent.reason()));
            else expireHanded(handed.remove(id));
        }
        resend();
    }

    private void waitWithFresh() {
        for (PendingRequest<T> pending : fresh) waiting.put(pending.id(), pending);
        fresh.clear();
    }

    /**
     * Searching at each tick costs less than keeping all requests in the order of their deadlines.
     */
    private List<PendingRequest<T>> overdue() {
        return Stream.of(waiting, paused, handed)
                .flatMap(some -> some.values().stream())
                .filter(pending -> pending.deadlineMillis() <= nowMillis)
                .sorted(
                        Comparator.<PendingRequest<T>>comparingLong(PendingRequest::deadlineMillis)
                                .thenComparingLong(PendingRequest::id))
                .toList();
    }

    private void expireHanded(PendingRequest<T> pending) {
        String reason = "no answer within " + pending.request().within().toMillis() + " ms";
        end(
                pending,
                pending.request().changes() ? new Outcome.Unknown<>(reason) : notServing(reason));
    }

    /** Sends requests again whose pause is over, or that had no answer for long. */
    private void resend() {
        for (PendingRequest<T> pending : List.copyOf(paused.values())) {
            if (pending.due() > nowMillis) continue;
            paused.remove(pending.id());
            waiting.put(pending.id(), pending);
        }
        List<PendingRequest<T>> silent =
                handed.values().stream()
                        .filter(e -> e.due() <= nowMillis && e.request().repeatableWrite())
                        .toList();
        for (PendingRequest<T> pending : silent) {
            handed.remove(pending.id());
            waitAgain(pending, "no answer");
        }
    }

    /** For a request that no node has now. */
    private static Outcome<Payload> giveUp(PendingRequest<?> pending, String reason) {
        return pending.doubtful() ? new Outcome.Unknown<>(reason) : notServing(reason);
    }

    /** This JVM's part ends. */
    public void giveUp(String reason) {
        waitWithFresh();
        for (TreeMap<Long, PendingRequest<T>> unsent : List.of(waiting, paused)) {
            for (PendingRequest<T> pending : List.copyOf(unsent.values())) {
                end(pending, giveUp(pending, reason));
            }
            unsent.clear();
        }
        for (PendingRequest<T> pending : List.copyOf(handed.values())) {
            end(
                    pending,
                    pending.request().changes()
                            ? new Outcome.Unknown<>(reason)
                            : notServing(reason));
        }
        handed.clear();
    }

    private static Outcome<Payload> notServing(String reason) {
        return new Outcome.Rejected<>(new Rejection.NotServing(reason));
    }

    private void end(PendingRequest<T> pending, Outcome<Payload> outcome) {

        pending.request().outcome().accept(certain(pending, outcome));
    }

    /**
     * After a copy of a command may have been applied, only the state machine's own rejection is
     * final: the session remembers it, and gives it to every copy. Any other rejection concerns the
     * last copy alone.
     */
    private static Outcome<Payload> certain(PendingRequest<?> pending, Outcome<Payload> outcome) {
        if (!pending.doubtful()
                || !(outcome instanceof Outcome.Rejected<Payload> rejected)
                || rejected.rejection() instanceof Rejection.Failed) {
            return outcome;
        }
        return new Outcome.Unknown<>(
                "an earlier attempt may have been applied, and the last one was rejected: "
                        + rejected.rejection().reason());
    }
}
