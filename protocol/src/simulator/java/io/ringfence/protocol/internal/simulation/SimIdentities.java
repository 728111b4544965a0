package io.ringfence.protocol.internal.simulation;

import io.ringfence.protocol.internal.identity.GroupIdentity;
import io.ringfence.protocol.internal.replica.ReplicaIdentities;
import java.util.List;

/** Checks that nodes would exclude the replicas of an earlier group, and none of their own. */
final class SimIdentities implements SimFeature {
    private final ReplicaIdentities identities;
    private final List<SimNode> nodes;
    private final Ledger ledger;

    /** The final identity that a running replica had last, and the recoveries before that. */
    private GroupIdentity latest = GroupIdentity.NONE;

    private long recoveries;

    SimIdentities(Simulation run) {
        this.identities = new ReplicaIdentities(run.world().rules().safety());
        this.nodes = run.nodes();
        this.ledger = run.world().ledger();
    }

    @Override
    public void onStep() {
        for (SimNode n : nodes) {
            if (!n.up) continue;
            GroupIdentity now = identities.of(n.state);
            if (now.isFinal()) check(n, now);
        }
    }

    private void check(SimNode n, GroupIdentity now) {
        if (recoveries < ledger.recoveries() && latest.isFinal()) {
            Ledger.check(
                    now.supersedes(latest),
                    "a recovered group supersedes the earlier one",
                    n.id.name(),
                    now,
                    latest);
        }
        latest = now;
        recoveries = ledger.recoveries();
        for (SimNode other : nodes) {
            GroupIdentity theirs = identities.of(other.state);
            Ledger.check(
                    !other.up || !now.isStrangerTo(theirs),
                    "the replicas of one group are never strangers",
                    () -> n.id + " and " + other.id,
                    now,
                    theirs);
        }
    }
}
