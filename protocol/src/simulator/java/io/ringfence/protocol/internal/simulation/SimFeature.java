package io.ringfence.protocol.internal.simulation;

import java.util.List;

/**
 * A fault, a workload or a check that takes part in simulation runs. {@link Simulation#FEATURES}
 * lists them all. A feature is created for every run, asks {@link SimChance#has} whether it is
 * active, and draws from a stream of its own. It acts through {@link SimOperations}, so that a
 * failed run can be written as a script.
 */
interface SimFeature {
    /** Called once, before the nodes start. */
    default void beforeStart() {}

    /** Called every few milliseconds, in all phases. */
    default void onStep() {}

    /** Called at each step of the faulty phase. May let time pass. */
    default void onFaultyStep() {}

    /** Called when the faulty phase ends. Returns false if only an operator could go on. */
    default boolean afterFaults() {
        return true;
    }

    /** Ends the feature's faults on those nodes: first on the core, and later on all. */
    default void heal(List<SimNode> nodes) {}

    /** Runs a scenario in the healed group, once all replicas have caught up. */
    default void afterHealing() {}
}
