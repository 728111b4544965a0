package io.ringfence.entity;

import akka.actor.typed.ActorRef;
import io.ringfence.api.Changes;
import io.ringfence.api.Consistency;
import io.ringfence.api.Outcome;
import io.ringfence.protocol.Index;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The messages for {@link EntityClient#ref}. Each gets one response. They are designed for {@code
 * ask}, and must stay within the JVM. A condition runs outside the sender, so it must not use that
 * actor's state.
 *
 * @param <S> the state of one entity
 * @param <C> commands
 * @param <R> replies
 */
public sealed interface EntityMessage<S, C, R> {
    /** See {@link EntityClient#submit}. */
    record Submit<S, C, R>(C command, Duration within, ActorRef<Outcome<R>> replyTo)
            implements EntityMessage<S, C, R> {}

    /** See {@link EntityClient#query}. */
    record Query<S, C, R>(
            C query, Consistency consistency, Duration within, ActorRef<Outcome<R>> replyTo)
            implements EntityMessage<S, C, R> {
        /** Creates a linearizable read. */
        public Query(C query, Duration within, ActorRef<Outcome<R>> replyTo) {
            this(query, Consistency.LINEARIZABLE, within, replyTo);
        }
    }

    /** See {@link EntityClient#queryIfExists}. */
    record QueryIfExists<S, C, R>(
            C query,
            Consistency consistency,
            Duration within,
            ActorRef<Outcome<Optional<R>>> replyTo)
            implements EntityMessage<S, C, R> {
        /** Creates a linearizable read. */
        public QueryIfExists(C query, Duration within, ActorRef<Outcome<Optional<R>>> replyTo) {
            this(query, Consistency.LINEARIZABLE, within, replyTo);
        }
    }

    /** See {@link EntityClient#find}. */
    record Find<S, C, R>(
            String key,
            Consistency consistency,
            Duration within,
            ActorRef<Outcome<Optional<S>>> replyTo)
            implements EntityMessage<S, C, R> {
        /** Creates a linearizable read. */
        public Find(String key, Duration within, ActorRef<Outcome<Optional<S>>> replyTo) {
            this(key, Consistency.LINEARIZABLE, within, replyTo);
        }
    }

    /** See {@link EntityClient#state}. */
    record GetState<S, C, R>(
            String key, Consistency consistency, Duration within, ActorRef<Outcome<S>> replyTo)
            implements EntityMessage<S, C, R> {
        /** Creates a linearizable read. */
        public GetState(String key, Duration within, ActorRef<Outcome<S>> replyTo) {
            this(key, Consistency.LINEARIZABLE, within, replyTo);
        }
    }

    /** See {@link EntityClient#submitAndAwait}. */
    record SubmitAndAwait<S, C, R>(
            C command,
            Duration within,
            Predicate<? super S> condition,
            ActorRef<Outcome<S>> replyTo)
            implements EntityMessage<S, C, R> {}

    /** See {@link EntityClient#await}. */
    record Await<S, C, R>(
            String key,
            Duration within,
            Predicate<? super S> condition,
            ActorRef<Outcome<S>> replyTo)
            implements EntityMessage<S, C, R> {}

    /**
     * Requests an entity's next states once, as {@link EntityClient#watch} delivers them. The
     * response has none if none arrived in time. Start at {@link Index#ZERO}, which returns the
     * current state, and continue from {@link Changes#next}. After {@code Rejected(ChangesGone)},
     * start again.
     */
    record Watch<S, C, R>(
            String key, Index from, Duration within, ActorRef<Outcome<Changes<S>>> replyTo)
            implements EntityMessage<S, C, R> {}
}
