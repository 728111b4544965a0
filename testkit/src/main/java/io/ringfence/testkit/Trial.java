package io.ringfence.testkit;

import io.ringfence.api.StateMachine;

/** The checks of one state machine, of either kind. */
interface Trial<C> {
    /** The state machine as a node runs it. */
    StateMachine<?, C, ?> machine();

    /** In that seed's world. */
    void check(long seed);

    /** In other JVMs, with what all those worlds came to. */
    void checkJvms();

    /** Against what the releases before recorded in that folder. */
    void checkHistory(HistoryFolder folder);
}
