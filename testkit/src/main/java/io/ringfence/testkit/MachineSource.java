package io.ringfence.testkit;

import io.ringfence.api.StateMachine;
import java.io.Serializable;

/**
 * Creates a state machine, for example {@code CounterMachine::new}. Serializable, so that another
 * JVM with the same class path can create its own. A lambda is serializable if everything it
 * captures is.
 *
 * @param <S> state
 * @param <C> commands and queries
 * @param <R> replies
 */
@FunctionalInterface
public interface MachineSource<S, C, R> extends Serializable {
    /** Creates a new instance, as a starting node would. Called often, and in several JVMs. */
    StateMachine<S, C, R> machine();
}
