package io.ringfence.testkit;

import io.ringfence.api.StateMachine;
import java.util.Collection;
import java.util.List;

/** The checks for one state machine, event-sourced or not. */
interface CheckSuite<C> {
    /** The state machine as a node runs it. */
    StateMachine<?, C, ?> machine();

    /** Checks the simulation run with that seed. */
    void check(long seed);

    /** The events of all runs so far. */
    default Collection<?> events() {
        return List.of();
    }

    /** Compares the results of all runs so far with those in other JVMs. */
    void checkJvms();

    /** Compares results with those that earlier releases recorded in the folder. */
    void checkHistory(HistoryFolder folder, HistoryTypes types);
}
