package io.ringfence.protocol.internal.simulation;

import io.ringfence.protocol.internal.replica.ReplicaRules;
import io.ringfence.protocol.internal.replica.SafetyRules;
import io.ringfence.protocol.internal.values.Program;
import io.ringfence.protocol.internal.values.Roster;

/** The roster and the replica's rules with which each simulated process is configured. */
final class SimRules {
    private static final Roster JOINING = Roster.joining("g");
    private static final int BEFORE_FEED = 5;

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

    /** A process that has a release runs that release's program, maybe in an old build. */
    void onStarted(SimNode n) {
        boolean released = n.release.number() > 0;
        Program program = released ? n.release.program() : configured.program();
        if (n.isOldBuild) {
            program = new Program(false, 1, BEFORE_FEED, program.shape(), n.release.manual());
        }
        n.rules = released || n.isOldBuild ? rulesWith(roster(n), program) : null;
    }
}
