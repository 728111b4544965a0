package io.ringfence.protocol.internal.simulation;

import java.util.List;

/** The followers of a healed group respond, but store no entries for longer than a leader waits. */
final class SimStall implements SimFeature {
    private static final int INTERVALS = 4;

    private final Simulation run;
    private final boolean active;

    SimStall(Simulation run) {
        this.run = run;
        this.active = run.draws().has("stall", 8);
    }

    @Override
    public void afterHealing() {
        if (!active) return;
        List<SimNode> followers = run.voters().stream().filter(n -> !n.serves()).toList();
        if (followers.isEmpty()) return;
        followers.forEach(run::fill);
        run.pass(INTERVALS * run.settings().leader().checkQuorumMillis());
        followers.forEach(run::free);
        run.converge("a group that stalled resumes writes");
    }
}
