package io.ringfence.protocol.simulation;

/** The statistics of a simulation run. */
record SimResult(
        long ruleSteps,
        long committed,
        long done,
        long[] snapshots,
        long recoveries,
        long byLease,
        long timestamps,
        long[] sessions,
        long changes,
        long[] decisions,
        long[] effects) {
    static SimResult of(SimCluster world, long byLease) {
        Ledger ledger = world.ledger();
        return new SimResult(
                world.ruleSteps(),
                ledger.committedEntries(),
                ledger.done(),
                ledger.snapshots().counts(),
                ledger.recoveries(),
                byLease,
                ledger.timestamps().byLeaders(),
                ledger.sessions().counts(),
                ledger.changes(),
                ledger.decisions().counts(),
                ledger.decisions().effects().counts());
    }
}
