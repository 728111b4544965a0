package io.ringfence.protocol.internal.simulation;

import io.ringfence.protocol.internal.message.Local;
import io.ringfence.protocol.internal.message.MembershipMessage;
import io.ringfence.protocol.internal.replica.ReplicaClock;
import io.ringfence.protocol.internal.replica.ReplicaLines;
import io.ringfence.protocol.internal.replica.VolatileState;
import io.ringfence.protocol.internal.types.Rollback;
import io.ringfence.protocol.internal.values.Failure;

/** Starts, restarts and crashes the simulated processes of a group. */
final class SimLifecycle {
    private final SimCluster world;
    private final SimRules rules;
    private final Ledger ledger;
    private final SimTrace trace;

    SimLifecycle(SimCluster world) {
        this.world = world;
        this.rules = world.rules();
        this.ledger = world.ledger();
        this.trace = world.trace();
    }

    void start(SimNode n) {
        n.up = true;
        world.leaders().reset(n);
        n.starts++;
        n.state = n.recovered();
        n.clock = ReplicaClock.NONE;
        replaceIfRefused(n);
        world.releases().onStarted(n);
        rules.onStarted(n);
        restart(n, n.starts > 1 ? " (recovered)" : "");
        if (n.leading) world.leaders().introduce(n);
    }

    /** As in {@code ReplicaActor}, a release has to read the newest shape in its replica's log. */
    boolean replaceIfRefused(SimNode n) {
        int needed = SimRelease.numberOf(n.state.log().shape());
        if (needed <= n.release.number()) return false;
        if (n.release.entities()
                && Rollback.is(n.release.program().shape(), n.state.log().shape())) {
            return false;
        }
        trace.line("! release " + n.release.number() + " of " + n + " is refused");
        n.release =
                new SimRelease(
                        needed, n.release.manual(), n.release.entities(), n.release.marked());
        n.refused = true;
        return true;
    }

    /** Restarts only the replica, from its journal. */
    void restart(SimNode n, String remark) {
        n.crash = SimNode.Crash.NONE;
        n.volatileState = VolatileState.NONE.at(n.host.nowMillis).limited(n.logLimit);
        trace.line(ReplicaLines.replica(n.state, n.volatileState) + remark);
        world.replicas().recover(n);
        if (n.state.incarnation().isEmpty()) {
            world.replicas().tell(n, new Local.Start(n.id + "i" + n.starts));
        }
    }

    /** A journal failure restarts the replica. A local leader is notified, and keeps running. */
    void failJournal(SimNode n) {
        restart(n, " (its journal failed)");
        Failure failure = new Failure.Transient("its journal failed");
        if (n.leading) world.leaders().tell(n, new Local.LocalReplicaFailed(failure));
    }

    void wipe(SimNode n) {
        world.quorumCheck().onWiped(n);
        world.faults().wipe(n);
    }

    void crash(SimNode n) {
        trace.line("! " + n + " crashes");
        n.up = false;
        n.store.jobs.clear();
        ledger.decisions().onProcessEnded(n);
        world.leaders().end(n, "its process ended");
    }

    /** All other nodes learn that {@code n} was removed from the cluster. */
    void lost(SimNode n) {
        for (SimNode other : world.nodes().values()) if (other != n) lost(n, other);
    }

    /** Only the node {@code at} learns that {@code n} was removed from the cluster. */
    void lost(SimNode n, SimNode at) {
        if (at.up) world.replicas().receive(at, n.id, new MembershipMessage.LeaderNodeLost(n.id));
    }

    /** Makes a stopped replica the recovery source, after a majority of the disks was lost. */
    void makeRecoverySource(SimNode n) {
        n.crash = SimNode.Crash.NONE;
        n.state = n.recovered();
        world.replicas().tell(n, new Local.FoundAnew(n.id + "a" + n.starts, false, 0));
    }
}
