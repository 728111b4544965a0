package io.ringfence.api;

import java.util.Optional;

/**
 * Values that a leader has reserved in its epoch, such as timestamps, and gives out to queries one
 * by one. A command reserves them; the queries write nothing. Immutable, and kept in memory only:
 * each epoch begins with {@link StateMachine#reservation}, and what an older epoch did not use is
 * never used.
 *
 * <p>Called on the actor thread of the replica on the leader's node, one call at a time.
 *
 * @param <S> state
 * @param <C> commands and queries
 * @param <R> replies
 */
public interface Reservation<S, C, R> {
    /**
     * Answers a query by using some of the reservation. Empty when the query uses nothing, and is
     * answered from the state. An exception becomes {@code Rejected(Failed(message))}.
     *
     * <p>By now a majority has confirmed the leader's epoch, in a round that began after the query
     * arrived, or the leader's read lease has, for {@link Consistency#LEASE}. The reservation is
     * good only while the state shows no later reservation or use, because the commands of clients
     * bypass this method.
     *
     * @param state includes everything that was done before the query arrived
     * @param timeMillis the leader's clock, in milliseconds since the Unix epoch. 0 for a query
     *     that waited for this reservation, which is good for it at any time
     */
    Optional<Use<S, C, R>> use(S state, long timeMillis, C query);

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
