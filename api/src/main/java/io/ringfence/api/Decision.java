package io.ringfence.api;

import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;

/**
 * What an {@link EventSourced} state machine decides on a command: the events to persist, the
 * reply, and any timers and outboxes.
 *
 * @param events in order; none when the command changes nothing
 * @param reply null rejects the command, unless the codec can write and read null. It is also null
 *     after {@link #persistThenReply}: see {@link #replyFrom}
 * @param effects timers and outboxes; {@link #schedule}, {@link #cancel} and {@link #publish} start
 *     a decision that has some
 */
public record Decision<E, R>(List<E> events, R reply, Effects effects) {
    public Decision {
        events = List.copyOf(events);
        Objects.requireNonNull(effects, "effects");
    }

    /** See {@link Effects#schedule}. */
    public static Effects schedule(String key, Instant at) {
        return Effects.NONE.schedule(key, at);
    }

    /** See {@link Effects#cancel}. */
    public static Effects cancel(String key) {
        return Effects.NONE.cancel(key);
    }

    /** See {@link Effects#publish}. */
    public static Effects publish(String outbox) {
        return Effects.NONE.publish(outbox);
    }

    /** The reply to a command that changes nothing. */
    public static <E, R> Decision<E, R> reply(R reply) {
        return new Decision<>(List.of(), reply, Effects.NONE);
    }

    public static <E, R> Decision<E, R> persist(E event, R reply) {
        return new Decision<>(List.of(event), reply, Effects.NONE);
    }

    /** Persists the events atomically. */
    public static <E, R> Decision<E, R> persistAll(List<? extends E> events, R reply) {
        return new Decision<>(List.copyOf(events), reply, Effects.NONE);
    }

    /**
     * Persists the event, and replies from the state after it. Name the type of the state:
     *
     * <pre>{@code
     * return Decision.persistThenReply(new Added(item), State::total);
     * return Decision.persistThenReply(new Added(item), (State after) -> new Total(after.cents()));
     * }</pre>
     *
     * @param reply runs right after {@code apply}, before anything is stored, so an exception
     *     rejects the command. If the decision deletes its entity, the function gets the final
     *     state. It is not called for a timer
     */
    public static <S, E, R> Decision<E, R> persistThenReply(
            E event, Function<S, ? extends R> reply) {
        return Effects.NONE.persistThenReply(event, reply);
    }

    /** Like {@link #persistThenReply}, with the state after all of the events. */
    public static <S, E, R> Decision<E, R> persistAllThenReply(
            List<? extends E> events, Function<S, ? extends R> reply) {
        return Effects.NONE.persistAllThenReply(events, reply);
    }

    /** The reply of any decision, given the state after its events. */
    @SuppressWarnings("unchecked") // persistAllThenReply has returned a decision of that type
    public R replyFrom(Object after) {
        return reply != null ? reply : (R) effects.replyFrom(after);
    }
}
