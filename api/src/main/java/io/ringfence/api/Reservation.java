package io.ringfence.api;

import java.util.Optional;

/**
 * Values that a leader has reserved in its epoch, such as timestamps, and gives out to queries one
 * by one. A command reserves them; the queries write nothing. Immutable, and kept in memory only:
 * each epoch starts with {@link StateMachine#reservation}, and the unused values of an older epoch
 * are discarded.
 *
 * <p>Called on the actor thread of the replica on the leader's node, one call at a time.
 *
 * @param <S> state
 * @param <C> commands and queries
 * @param <R> replies
 */
public interface Reservation<S, C, R> {
    /**
     * Serves a query from the reservation. Empty if the query needs no reserved value, and is
     * served from the state. An exception becomes {@code Rejected(Failed(message))}.
     *
     * <p>Before this call, a majority has confirmed the leader's epoch in a round that started
     * after the query arrived; for {@link Consistency#LEASE}, the read lease may have done so. The
     * reservation is valid only while the state shows no later reservation or use, because the
     * commands of clients bypass this method.
     *
     * @param state includes everything that was done before the query arrived
     * @param timeMillis the replicated time of the query, in milliseconds since the Unix epoch. 0
     *     for a query that waited for this reservation, and may use it regardless of the time
     */
    Optional<Use<S, C, R>> use(S state, long timeMillis, C query);

    /**
     * Like {@link #use(Object, long, Object)}, which it calls unless it is overridden.
     *
     * @param steadyMillis the steady time of the query: see {@link Context#steadyMillis}. 0 if
     *     {@code timeMillis} is 0
     */
    default Optional<Use<S, C, R>> use(S state, long timeMillis, long steadyMillis, C query) {
        return use(state, timeMillis, query);
    }

    /**
     * Returns this reservation, extended by the reply to the command of {@link Use#reserve}. It is
     * called right after that command was applied.
     */
    Reservation<S, C, R> plus(R reserved);

    /**
     * The result of a query.
     *
     * @param reply empty when too little is left. The query then waits for the next reservation
     * @param left the rest of the reservation
     * @param reserve the command that reserves more, when it is time for that. It must reserve
     *     enough for a query without a reply. Only one is submitted at a time
     */
    record Use<S, C, R>(Optional<R> reply, Reservation<S, C, R> left, Optional<C> reserve) {}
}
