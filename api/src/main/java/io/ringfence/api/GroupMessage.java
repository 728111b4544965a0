package io.ringfence.api;

import akka.actor.typed.ActorRef;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.ServingState;
import java.time.Duration;

/**
 * The messages of a group's actor, {@code ref()} of a {@link GroupClient} or of the handle on a
 * node with a replica. They are made for {@code ask}, and stay within the JVM.
 *
 * @param <C> commands and queries
 * @param <R> replies
 */
public sealed interface GroupMessage<C, R> {
    /** See {@link GroupClient#submit}. */
    record Submit<C, R>(C command, Duration within, ActorRef<Outcome<R>> replyTo)
            implements GroupMessage<C, R> {}

    /** See {@link GroupClient#query}. */
    record Query<C, R>(
            C query, Consistency consistency, Duration within, ActorRef<Outcome<R>> replyTo)
            implements GroupMessage<C, R> {
        /** Creates a linearizable query. */
        public Query(C query, Duration within, ActorRef<Outcome<R>> replyTo) {
            this(query, Consistency.LINEARIZABLE, within, replyTo);
        }
    }

    /**
     * Asks for the next changes, once: see {@link GroupClient#changes}. Ask again from {@link
     * Changes#next} on.
     */
    record Watch<C, R>(C query, Index from, Duration within, ActorRef<Outcome<Changes<R>>> replyTo)
            implements GroupMessage<C, R> {}

    /** See {@link GroupClient#subscribeServing}. */
    record SubscribeServing<C, R>(ActorRef<ServingState> replyTo) implements GroupMessage<C, R> {}
}
