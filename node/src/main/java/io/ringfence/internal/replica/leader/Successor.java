package io.ringfence.internal.replica.leader;

import io.ringfence.internal.replica.message.LeaderManagerMessage.TakeOver;
import io.ringfence.internal.replica.peers.GroupNodes;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.leader.LeaderState;
import io.ringfence.protocol.internal.leader.Replication;
import io.ringfence.protocol.internal.leader.Successors;
import io.ringfence.protocol.internal.values.LeaderId;
import java.util.Optional;

/** Chooses and notifies the target of a leadership transfer. */
final class Successor {
    /** The leader's last state while replicating, which contains the followers' progress. */
    private LeaderState replicating;

    private Optional<ReplicaId> chosen = Optional.empty();

    /** The last requested target that was lagging. The next field is its match index. */
    private Optional<ReplicaId> lagging = Optional.empty();

    private Index laggingMatch = Index.ZERO;

    Successor(LeaderState state) {
        this.replicating = state;
    }

    void update(LeaderState state) {
        if (state.phase().replicates()) replicating = state;
    }

    Optional<ReplicaId> chosen() {
        return chosen;
    }

    /** Chooses the most up-to-date voter. Returns false if none can lead. */
    boolean chooseBest(GroupNodes groupNodes) {
        chosen = Successors.best(replicating, groupNodes.successors());
        return chosen.isPresent();
    }

    /**
     * Chooses the given replica, if it can lead now. No requests are served while it catches up, so
     * a replica that lacks committed entries must have made progress since it was last requested.
     */
    boolean choose(ReplicaId to, GroupNodes groupNodes) {
        boolean able = groupNodes.successors().contains(to);
        if (!able || Successors.obstacle(replicating, to).isPresent()) return false;
        if (!isCatchingUp(to, replicating.replication().orElseThrow())) return false;
        chosen = Optional.of(to);
        return true;
    }

    private boolean isCatchingUp(ReplicaId to, Replication replication) {
        Index match = replication.progress().get(to).match();
        if (!match.isBefore(replication.commitIndex())) return true;
        // The match index of a newly opened stream is not known yet.
        if (match.equals(Index.ZERO)) return false;
        boolean known = lagging.equals(Optional.of(to));
        boolean wrote = known && match.isAfter(laggingMatch);
        laggingMatch = known ? laggingMatch.max(match) : match;
        lagging = Optional.of(to);
        return wrote;
    }

    /** Whether the successor lacks entries that this leader can still send. */
    boolean isBehind(LeaderState state) {
        return state.phase().replicates()
                && chosen.filter(to -> !Successors.isCaughtUp(state, to)).isPresent();
    }

    /** Tells the successor's node, only once, to start a leader immediately. */
    void sendTakeOver(LeaderId from, GroupNodes groupNodes) {
        chosen.flatMap(groupNodes::node)
                .ifPresent(node -> node.leadership().tell(new TakeOver(from)));
        chosen = Optional.empty();
    }
}
