package io.ringfence.protocol.internal.leader;

import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.effects.Envelope;
import io.ringfence.protocol.internal.message.Local.Propose;
import io.ringfence.protocol.internal.message.MachineMessage.Acknowledge;
import io.ringfence.protocol.internal.message.Message;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.pcollections.TreePMap;

/**
 * The requests that wait for the timers that are due, for their entities to be loaded, or for the
 * leader's turn, in the order of their arrival. They are served in rounds. A round has one time: it
 * fires the timers that are due by then, and then decides on the requests that had arrived when it
 * started. So no decision sees an overdue timer, and no timer can starve a request. Among entities,
 * a request waits only for the timers of its own.
 *
 * @param all the requests, keyed by an increasing sequence number
 * @param roundEnd the number of the last request of the current round
 * @param roundMillis the replicated time of the current round
 * @param heldUntilMillis no round starts before this time, on the monotonic clock
 */
public record DeferredRequests(
        TreePMap<Long, Request> all,
        long bytes,
        long roundEnd,
        long roundMillis,
        long heldUntilMillis) {
    /** The longest time for which a leader holds a request. */
    public static final long HELD_MILLIS_MAX = 250;

    private static final long NOT_HELD = Long.MIN_VALUE;

    static final DeferredRequests NONE = new DeferredRequests(TreePMap.empty(), 0, 0, 0, NOT_HELD);

    /** A command, or an acknowledgement with a command. It arrived at that replicated time. */
    public record Request(long number, Message message, int bytes, long arrivalMillis) {
        public Payload command() {
            return commandOf(message);
        }

        /** False for a message and for a handler's command, which keep their order across keys. */
        boolean isOfClient() {
            return message instanceof Propose m && Envelope.of(m.metadata()).isEmpty();
        }
    }

    static Payload commandOf(Message request) {
        return request instanceof Propose m
                ? m.payload()
                : ((Acknowledge) request).command().orElseThrow();
    }

    boolean isEmpty() {
        return all.isEmpty();
    }

    boolean isHeld(long nowMillis) {
        return nowMillis < heldUntilMillis;
    }

    DeferredRequests heldUntil(long millis) {
        return new DeferredRequests(all, bytes, roundEnd, roundMillis, millis);
    }

    DeferredRequests released() {
        return heldUntil(NOT_HELD);
    }

    DeferredRequests plus(Request request) {
        long key = isEmpty() ? roundEnd + 1 : all.lastKey() + 1;
        return new DeferredRequests(
                all.plus(key, request),
                bytes + request.bytes(),
                roundEnd,
                roundMillis,
                heldUntilMillis);
    }

    /** Starts the next round at that time, if the current one is over. */
    DeferredRequests inRound(long nowMillis) {
        return all.firstKey() <= roundEnd
                ? this
                : new DeferredRequests(all, bytes, all.lastKey(), nowMillis, heldUntilMillis);
    }

    /** The time of the current round, or that time if none is in progress. */
    long stampMillis(long nowMillis) {
        return isEmpty() ? nowMillis : inRound(nowMillis).roundMillis();
    }

    Request first() {
        return all.firstEntry().getValue();
    }

    DeferredRequests withoutFirst() {
        return new DeferredRequests(
                all.minusFirstEntry(),
                bytes - first().bytes(),
                roundEnd,
                roundMillis,
                heldUntilMillis);
    }

    /** Moves those requests behind all others, and so into the next round. */
    DeferredRequests yielding(Predicate<Request> moves) {
        TreePMap<Long, Request> after = all;
        long next = Math.max(roundEnd, all.lastKey()) + 1;
        for (Map.Entry<Long, Request> each : all.entrySet()) {
            if (moves.test(each.getValue())) {
                after = after.minus(each.getKey()).plus(next++, each.getValue());
            }
        }
        return new DeferredRequests(after, bytes, roundEnd, roundMillis, heldUntilMillis);
    }

    /** The request ids that the leader's actor assigned. */
    public List<Long> numbers() {
        return all.values().stream().map(Request::number).toList();
    }
}
