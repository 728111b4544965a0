package io.ringfence.api;

import java.util.List;

/**
 * What an {@link EventSourced} state machine decides on a command: the events to persist, and the
 * reply.
 *
 * @param events in order; none when the command changes nothing
 * @param reply null rejects the command, unless the codec can write and read null
 */
public record Decision<E, R>(List<E> events, R reply) {
    public Decision {
        events = List.copyOf(events);
    }

    /** The reply to a command that changes nothing. */
    public static <E, R> Decision<E, R> reply(R reply) {
        return new Decision<>(List.of(), reply);
    }

    public static <E, R> Decision<E, R> persist(E event, R reply) {
        return new Decision<>(List.of(event), reply);
    }

    /** All of them are persisted, or none. */
    public static <E, R> Decision<E, R> persistAll(List<? extends E> events, R reply) {
        return new Decision<>(List.copyOf(events), reply);
    }
}
