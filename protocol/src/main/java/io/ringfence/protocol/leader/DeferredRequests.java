package io.ringfence.protocol.leader;

import io.ringfence.protocol.message.Message;
import java.util.List;
import org.pcollections.TreePMap;

/**
 * The requests that wait until the timers that are due have fired, in the order of their arrival.
 * They are served in rounds. A round has one time: it fires the timers that are due by then, and
 * then decides on the requests that had arrived when it started. So no decision sees an overdue
 * timer, and no timer can starve a request.
 *
 * @param all the requests, keyed by an increasing sequence number
 * @param roundEnd the number of the last request of the current round
 * @param roundMillis the replicated time of the current round
 */
public record DeferredRequests(
        TreePMap<Long, Request> all, long bytes, long roundEnd, long roundMillis) {
    static final DeferredRequests NONE = new DeferredRequests(TreePMap.empty(), 0, 0, 0);

    /** A command, or an acknowledgement with a command. */
    public record Request(long number, Message message, int bytes) {}

    boolean isEmpty() {
        return all.isEmpty();
    }

    DeferredRequests plus(Request request) {
        long key = isEmpty() ? roundEnd + 1 : all.lastKey() + 1;
        return new DeferredRequests(
                all.plus(key, request), bytes + request.bytes(), roundEnd, roundMillis);
    }

    /** Starts the next round at that time, if the current one is over. */
    DeferredRequests inRound(long nowMillis) {
        return all.firstKey() <= roundEnd
                ? this
                : new DeferredRequests(all, bytes, all.lastKey(), nowMillis);
    }

    Request first() {
        return all.firstEntry().getValue();
    }

    DeferredRequests withoutFirst() {
        return new DeferredRequests(
                all.minusFirstEntry(), bytes - first().bytes(), roundEnd, roundMillis);
    }

    /** The request ids that the leader's actor assigned. */
    public List<Long> numbers() {
        return all.values().stream().map(Request::number).toList();
    }
}
