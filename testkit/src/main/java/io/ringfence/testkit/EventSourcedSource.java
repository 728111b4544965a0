package io.ringfence.testkit;

import io.ringfence.api.EventSourced;
import java.io.Serializable;

/**
 * Creates an event-sourced state machine, for example {@code Shop::new}. Serializable, as {@link
 * MachineSource} is.
 *
 * @param <S> state
 * @param <C> commands and queries
 * @param <E> events
 * @param <R> replies
 */
@FunctionalInterface
public interface EventSourcedSource<S, C, E, R> extends Serializable {
    /** Creates a new instance, as a starting node would. Called often, and in several JVMs. */
    EventSourced<S, C, E, R> machine();
}
