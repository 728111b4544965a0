package io.ringfence.protocol.internal.simulation;

import io.ringfence.protocol.Incarnation;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.Founding;
import io.ringfence.protocol.internal.Quorum;
import io.ringfence.protocol.internal.log.Snapshot;
import io.ringfence.protocol.internal.replica.Event;
import io.ringfence.protocol.internal.replica.ReplicaState;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Checks that a replica drops its log only if a quorum of the others can continue without it. */
final class SimQuorumCheck {
    private final Collection<SimNode> nodes;
    private final Ledger ledger;

    /** The voters that had a wrong state when another disk was lost: two faults at once. */
    private final Set<ReplicaId> excused = new TreeSet<>();

    SimQuorumCheck(Collection<SimNode> nodes, Ledger ledger) {
        this.nodes = nodes;
        this.ledger = ledger;
    }

    /** The leader may condemn a wrong state, and have it dropped, before it misses this disk. */
    void onWiped(SimNode lost) {
        for (SimNode n : nodes) {
            boolean wrong = n.faultyApply || ledger.divergence().hasWrongState(n);
            if (n != lost && wrong && n.state.standing().isVoter()) excused.add(n.id);
        }
    }

    /** Called after a replica has written an event. */
    void onEvent(SimNode n, ReplicaState before, Event event) {
        boolean drops = event instanceof Event.RebuildStarted || event instanceof Event.Joined;
        if (!drops || excused.remove(n.id) || before.log().isEmpty()) return;
        Ledger.check(
                isQuorumSound(before.founding().orElseThrow(), n),
                "a log is dropped only when a quorum of others is sound",
                n + " drops " + before.log());
    }

    /**
     * Whether a quorum of the voters is intact, not counting {@code without}, which may be null.
     */
    boolean isQuorumSound(Founding group, SimNode without) {
        Set<ReplicaId> sound = new TreeSet<>();
        for (SimNode other : nodes) {
            if (other != without && isSound(other)) sound.add(other.id);
        }
        return Quorum.of(ledger.members(group)).isMetBy(sound);
    }

    /** Whether the node is a voter in its current incarnation, with a loaded or readable state. */
    boolean isSound(SimNode n) {
        ReplicaState s = n.state;
        boolean there = n.up && !n.lost;
        return s.standing().isVoter() && !isOutdated(n) && (there || isReadable(n, s));
    }

    private static boolean isReadable(SimNode n, ReplicaState s) {
        if (s.snapshot().isEmpty()) return true;
        for (Optional<Snapshot> each : List.of(s.snapshots().newest(), s.snapshots().before())) {
            if (each.isPresent() && n.store.flaw(each.get()).isEmpty()) return true;
        }
        return false;
    }

    /** Whether the replica believes that it is a voter, but the group lists another incarnation. */
    boolean isOutdated(SimNode n) {
        ReplicaState s = n.state;
        if (!s.standing().isVoter()) return false;
        Optional<Incarnation> voter = ledger.members(s.founding().orElseThrow()).voter(n.id);
        return voter.isPresent() && !voter.get().equals(s.standing().incarnation());
    }
}
