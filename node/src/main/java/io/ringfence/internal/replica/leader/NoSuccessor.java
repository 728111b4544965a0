package io.ringfence.internal.replica.leader;

import io.ringfence.internal.replica.context.GroupContext;
import io.ringfence.internal.replica.peers.GroupNodes;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.leader.LeaderState;
import io.ringfence.protocol.internal.leader.Successors;
import java.util.ArrayList;
import java.util.List;

/** Explains to the operator why leadership cannot be transferred. */
final class NoSuccessor {
    private NoSuccessor() {}

    static String reason(LeaderState state, GroupContext shared, GroupNodes groupNodes) {
        List<ReplicaId> others = new ArrayList<>(shared.members().voters());
        others.remove(shared.replica());
        if (others.isEmpty()) {
            return shared.replica()
                    + " is the only replica of the group: no other replica can lead";
        }
        List<ReplicaId> unreachable =
                others.stream().filter(id -> !groupNodes.reachable().contains(id)).toList();
        if (unreachable.size() == others.size()) {
            return "no other replica can lead: the nodes of " + unreachable + " are unreachable";
        }
        List<String> each = new ArrayList<>();
        for (ReplicaId other : others) each.add(obstacle(other, state, groupNodes));
        return "no other replica can lead: " + String.join("; ", each);
    }

    private static String obstacle(ReplicaId other, LeaderState state, GroupNodes groupNodes) {
        if (!groupNodes.reachable().contains(other)) return other + ": its node is unreachable";
        if (groupNodes.leaving().contains(other)) return other + ": its node is leaving";
        return Successors.obstacle(state, other).orElse(other + ": it can lead");
    }
}
