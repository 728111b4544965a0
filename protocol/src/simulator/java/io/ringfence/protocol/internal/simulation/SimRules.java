package io.ringfence.protocol.internal.simulation;

import io.ringfence.protocol.internal.replica.ReplicaRules;
import io.ringfence.protocol.internal.replica.SafetyRules;
import io.ringfence.protocol.internal.values.Program;
import io.ringfence.protocol.internal.values.Roster;

/** The roster and the replica's rules with which each simulated process is configured. */
final class SimRules {
    private static final Roster JOINING = Roster.joining("g");

    private final SafetyRules safety;
    private final SimSettings configured;
    private final ReplicaRules joiner;
    private Roster roster;
    private ReplicaRules founder;

    SimRules(SafetyRules safety, int replicas, SimSettings configured) {
        this.safety = safety;
        this.configured = configured;
        this.joiner = rulesWith(JOINING, configured.program());
        String[] names = new String[replicas];
        for (int i = 0; i < replicas; i++) names[i] = "r" + (i + 1);
        configure(Roster.of("g", names));
    }

    private ReplicaRules rulesWith(Roster named, Program program) {
        return new ReplicaRules(safety, named, configured.times(), configured.snapshots(), program);
    }

    /** Sets the roster of the replicas that do not join. */
    void configure(Roster initial) {
        roster = initial;
        founder = rulesWith(initial, configured.program());
    }

    SafetyRules safety() {
        return safety;
    }

    Roster roster() {
        return roster;
    }

    /** The roster in the node's configuration. */
    Roster roster(SimNode n) {
        return n.joins ? JOINING : roster;
    }

    ReplicaRules of(SimNode n) {
        if (n.rules != null) return n.rules;
        return n.joins ? joiner : founder;
    }

    /** A process that has a release runs that release's program. */
    void onStarted(SimNode n) {
        if (n.release.number() > 0) n.rules = rulesWith(roster(n), n.release.program());
    }
}
