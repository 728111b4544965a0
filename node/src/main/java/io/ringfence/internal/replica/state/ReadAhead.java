package io.ringfence.internal.replica.state;

import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.effects.PendingEffects;
import io.ringfence.protocol.internal.effects.ScheduledTimer;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Keeps an actor from blocking on the disk. The actor asks whether the state that its next request
 * needs is loaded. If it is not, the requests wait in the actor's own queue, while other threads
 * load their state. The defaults are for a state in the heap. Not thread-safe.
 */
public interface ReadAhead<C> {
    /** Throws {@code StateUnavailable} if the read has failed. */
    default boolean isLoaded(Object state, Payload request) {
        return true;
    }

    default boolean isLoaded(Object state, ScheduledTimer timer) {
        return true;
    }

    /** See {@code Decider.withMoreTimers}. */
    default <S> Optional<S> withMoreTimers(S state) {
        return Optional.empty();
    }

    /** See {@code Decider.hasTimersByKey}. */
    default boolean hasTimersByKey() {
        return false;
    }

    /** See {@code Decider.timersOf}. */
    default List<ScheduledTimer> timersOf(Object state, Payload request, PendingEffects heap) {
        return List.of();
    }

    /** The key of a waiting request, which is decoded only once. Empty if it is unknown. */
    default Optional<String> keyOf(Payload request) {
        return Optional.empty();
    }

    /** The decoded request, if {@link #isLoaded} has decoded it. */
    default Optional<C> take(Payload request) {
        return Optional.empty();
    }

    /** Called at the end of the actor's step. Also frees what no waiting request needs. */
    default boolean needsBatch(int waiting) {
        return false;
    }

    /** Starts the reads that {@link #needsBatch} has asked for. Other threads call back. */
    default void load(
            Object state,
            Stream<ScheduledTimer> timers,
            Stream<Payload> requests,
            Runnable onLoaded) {}
}
