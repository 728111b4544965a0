package io.ringfence.protocol.internal.simulation;

import io.ringfence.protocol.Index;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.leader.LeaderState;
import io.ringfence.protocol.internal.leader.Replication;
import io.ringfence.protocol.internal.log.Snapshot;
import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.replica.ReplicaState;
import io.ringfence.protocol.internal.replica.VolatileState;
import io.ringfence.protocol.internal.values.LeaderPhase;
import java.util.Map;
import java.util.TreeMap;

/** The part of a {@link Ledger} that checks that a lagging replica cannot stop the group. */
final class TransferLedger {
    private static final int STALLED_INTERVALS_MAX = 3;

    /** The highest index at which each replica has ever had a snapshot. */
    private final Map<ReplicaId, Index> snapshots = new TreeMap<>();

    /** Since when the leader on each node has served with the same uncommitted entry first. */
    private final Map<ReplicaId, Long> waitingSinceMillis = new TreeMap<>();

    /** Called after a replica has written an event. */
    void onEvent(ReplicaState after) {
        Index newest = after.snapshot().map(Snapshot::index).orElse(Index.ZERO);
        snapshots.merge(after.replica(), newest, Index::max);
    }

    /** Called after a replica has handled a message. */
    static void onReceived(SimNode n, Message message) {
        if (!(message instanceof Message.InstallSnapshot m)) return;
        VolatileState v = n.volatileState;
        boolean current = n.state.term().equals(m.term()) && v.term().equals(m.term());
        if (!current || !v.stream().equals(m.stream()) || v.resync().isEmpty()) return;
        Ledger.check(
                v.resync().get().snapshot().equals(m.snapshot().at()),
                "the latest offer wins",
                () -> n + " ignores the offer of " + m.snapshot().at());
    }

    /** Called after each step of a leader that replicates. */
    void onLeader(LeaderState before, LeaderState after) {
        ReplicaId local = after.seat().localReplica();
        if (!before.phase().replicates()) {
            waitingSinceMillis.remove(local);
            return;
        }
        Replication was = before.replication().orElseThrow();
        Replication r = after.replication().orElseThrow();
        Index base = r.log().base().index();
        if (base.isAfter(was.log().base().index())) {
            Ledger.check(
                    !base.isAfter(snapshots.getOrDefault(local, Index.ZERO)),
                    "a leader never compacts past its own replica's snapshot",
                    () -> "the leader at " + local + " compacts up to " + base);
        }
        boolean waits = r.commitIndex().isBefore(r.log().lastId().index());
        if (!waits || r.commitIndex().isAfter(was.commitIndex())) waitingSinceMillis.remove(local);
        // Only a tick brings new random bits, and only a tick lets the leader step down.
        boolean ticked = after.clock().chance() != before.clock().chance();
        if (waits && ticked && after.phase() == LeaderPhase.SERVING) checkNotStalled(after);
    }

    private void checkNotStalled(LeaderState s) {
        ReplicaId local = s.seat().localReplica();
        long now = s.clock().nowMillis();
        long waited = now - waitingSinceMillis.computeIfAbsent(local, first -> now);
        if (waited <= STALLED_INTERVALS_MAX * s.seat().settings().checkQuorumMillis()) return;
        throw new PropertyViolation(
                "a leader that serves commits",
                "the leader at " + local + " has committed nothing for " + waited + " ms");
    }
}
