package io.ringfence.api;

import akka.NotUsed;
import akka.actor.typed.ActorRef;
import akka.stream.javadsl.Source;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.ServingState;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/**
 * A client of a group, for any service in the same cluster, with or without a replica. Get it from
 * {@link RingfenceClient}. A {@code GroupHandle} also implements this interface. Thread-safe. Its
 * callbacks run one at a time, outside the group's actors. A callback may {@code join} another
 * stage; run other blocking work with an {@code …Async} method and your own executor. Cancelling or
 * completing a returned stage does not stop the request.
 *
 * <p>This type is not a {@link Submitter}, because its {@code submit} uses no session, and does not
 * send a command again when a leader or a response is lost. For that, use {@link #session}.
 *
 * @param <C> commands and queries
 * @param <R> replies
 */
public interface GroupClient<C, R> {
    /**
     * Submits a command, which is applied at most once. Waits up to {@code within} for a node that
     * hosts the group, and for the group to serve, so that a leader change appears as a pause.
     * {@code Done} means durable on a quorum; after {@code Unknown} the command may be applied
     * once, now or later. Completes at most one second after {@code within}, and never
     * exceptionally.
     *
     * @param within at most a day
     */
    CompletionStage<Outcome<R>> submit(C command, Duration within);

    /**
     * Submits a command with a few strings, such as the name of a user. {@link Context#metadata},
     * the events in outboxes and the inspector show them.
     *
     * @param metadata at most 16 keys, and 2,048 characters in all; otherwise the outcome is {@code
     *     Rejected(BadRequest)}
     */
    default CompletionStage<Outcome<R>> submit(
            C command, Map<String, String> metadata, Duration within) {
        return submit(command, within);
    }

    /**
     * Runs a query on a state that includes everything that was {@code Done} before the call
     * (linearizable); nothing is written. Completes at most one second after {@code within}, and
     * never exceptionally.
     */
    CompletionStage<Outcome<R>> query(C query, Duration within);

    /**
     * Runs a query with the given consistency, which may cost less than a linearizable read. A read
     * that needs no leader is served by the replica of the node that this client uses. An entry id
     * from another history results in {@code Rejected(BadRequest)}. Completes as {@link
     * #query(Object, Duration)}.
     */
    CompletionStage<Outcome<R>> query(C query, Consistency consistency, Duration within);

    /**
     * A new session, for commands that are applied exactly once. Nothing is sent yet.
     *
     * <p>One session is enough for a process, and a group allows 1,000 by default. Sessions are not
     * available through {@link #ref}: pass the same session to each actor that needs it.
     */
    GroupSession<C, R> session();

    /**
     * Returns the next committed changes that match the query, starting at the given index, each
     * once and in log order. Completes as soon as there is a change, or with none after {@code
     * within}. Continue from {@link Changes#next} to miss no change, even if the leader or a node
     * is lost. To read the state first, list, and start after the listing's entry, at {@code
     * at.index().next()}.
     *
     * <p>{@code Rejected(ChangesGone)}: the changes are no longer kept, so read the state again.
     * {@code Rejected(Failed)}: the state machine cannot watch that query. {@code
     * Rejected(NotServing)}: the contacted replica has failed or halted, or no node responded; use
     * another node. Never completes exceptionally.
     *
     * @param query selects the changes, as the state machine defines
     * @param within at most 30 s
     */
    CompletionStage<Outcome<Changes<R>>> changes(C query, Index from, Duration within);

    /**
     * All changes from that index on, as a stream. It waits while no node can be reached. A slow
     * consumer does not delay other clients. The stream fails with {@link WatchEnded} when the
     * changes are no longer kept, or when that query cannot be watched. The stream of a {@code
     * GroupHandle} also fails when the replica on its node has failed or halted.
     */
    Source<Change<R>, NotUsed> watch(C query, Index from);

    /**
     * Notifies the subscriber whether the group is serving: the current state, then every change,
     * once and in order, until the subscriber stops. The state comes from a reachable node, and may
     * be stale. While no node is reachable, the group is reported as not serving.
     */
    void subscribeServing(ActorRef<ServingState> subscriber);

    /** Returns this client as an actor, for {@code ask} and for other actors of this JVM. */
    ActorRef<GroupMessage<C, R>> ref();
}
