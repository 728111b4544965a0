package io.ringfence.api;

import akka.actor.typed.ActorRef;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.ServingState;
import java.time.Duration;

/**
 * The messages for {@link GroupClient#ref}. They are designed for {@code ask}, and must stay within
 * the JVM.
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

    /** Requests the next changes once: see {@link GroupClient#changes}. */
    record Watch<C, R>(C query, Index from, Duration within, ActorRef<Outcome<Changes<R>>> replyTo)
            implements GroupMessage<C, R> {}

    /** See {@link GroupClient#subscribeServing}. */
    record SubscribeServing<C, R>(ActorRef<ServingState> replyTo) implements GroupMessage<C, R> {}
}
