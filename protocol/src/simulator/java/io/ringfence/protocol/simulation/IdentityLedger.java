package io.ringfence.protocol.simulation;

import io.ringfence.protocol.identity.GroupIdentity;
import io.ringfence.protocol.replica.Event;
import io.ringfence.protocol.replica.ReplicaIdentities;
import io.ringfence.protocol.replica.ReplicaState;
import io.ringfence.protocol.replica.SafetyRules;
import java.util.Collection;

/** Checks that nodes would exclude the replicas of an earlier group, and none of their own. */
final class IdentityLedger {
    private final ReplicaIdentities identities;
    private final Collection<SimNode> nodes;

    /** The identity of the group that was last recovered. */
    private GroupIdentity replaced = GroupIdentity.NONE;

    IdentityLedger(SafetyRules rules, Collection<SimNode> nodes) {
        this.identities = new ReplicaIdentities(rules);
        this.nodes = nodes;
    }

    void onEvent(SimNode n, ReplicaState before, Event event) {
        GroupIdentity former = identities.of(before);
        GroupIdentity now = identities.of(n.state);
        if (event instanceof Event.SetApart) {
            if (former.isFinal()) replaced = former;
            return;
        }
        if (now.equals(former)) return;
        Ledger.check(
                !now.isFinal() || !replaced.isFinal() || now.supersedes(replaced),
                "a recovered group supersedes the earlier one",
                n.id.name(),
                now,
                replaced);
        for (SimNode other : nodes) {
            // An operator recovers stopped nodes one after the other.
            if (!n.up || !other.up) continue;
            GroupIdentity theirs = identities.of(other.state);
            Ledger.check(
                    !now.isStrangerTo(theirs),
                    "the replicas of one group are never strangers",
                    () -> n.id + " and " + other.id,
                    now,
                    theirs);
        }
    }
}
