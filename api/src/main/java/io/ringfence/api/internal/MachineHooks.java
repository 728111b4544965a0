package io.ringfence.api.internal;

import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.effects.EncodedDecision;
import java.util.Optional;

/**
 * The steps in which an adapter, such as that of entities, knows more than its events and commands
 * show. The defaults are for a user's own event-sourced state machine.
 */
public interface MachineHooks<C> {
    /** False if the adapter overrides {@code onTimer}, but nothing behind it does. */
    default boolean mayHaveTimers() {
        return true;
    }

    /** Empty if any partition may answer the query. */
    default Optional<String> keyOfQuery(C query) {
        return Optional.empty();
    }

    /** What a decision throws if the key function has rejected one of its messages. */
    default RuntimeException unsendable(IllegalArgumentException cause) {
        return cause;
    }

    /** Learns of each write that leaves an entity above half of its limit. */
    interface LargeEntities {
        void written(String id, int bytes, int bytesMax);
    }

    /** The decision, a shorter one, or its rejection. Throws only if a read from disk fails. */
    default <S> EncodedDecision<S> limited(
            S before, EncodedDecision<S> decided, SizeLimits limits, LargeEntities large) {
        return limits.limited(before, decided);
    }

    /** What the inspector shows of a command whose decision has no events. */
    default String nameWithoutEvents(String type, C command, boolean rejected) {
        return type;
    }

    /** What an outbox holds of an encoded event. Equal on all replicas. */
    default Payload published(Payload event) {
        return event;
    }

    /** What an outbox holds of an encoded message. */
    default byte[] addressed(C message, byte[] encoded) {
        return encoded;
    }

    /** The key of a stored message, if that is known without decoding its command. */
    default Optional<String> addressee(byte[] stored) {
        return Optional.empty();
    }

    /** The key on whose behalf a timer sends, if that is known. */
    default Optional<String> ownerOfTimer(String timer) {
        return Optional.empty();
    }

    /** The key that has published an event, if that is known. */
    default Optional<String> ownerOfEvent(Payload published) {
        return Optional.empty();
    }

    /** Whether an event contains the resulting state, whose types must then be readable too. */
    default boolean logsStates() {
        return false;
    }

    /** Throws if the decoded event contains a value that this release cannot decode. */
    default void requireReadable(Object event) {}
}
