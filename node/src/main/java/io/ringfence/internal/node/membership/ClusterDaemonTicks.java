package io.ringfence.internal.node.membership;

import akka.actor.ActorRef;
import akka.cluster.InternalClusterAction.GossipSpeedupTick$;
import akka.cluster.InternalClusterAction.GossipTick$;
import akka.cluster.InternalClusterAction.LeaderActionsTick$;
import akka.cluster.InternalClusterAction.ReapUnreachableTick$;

/**
 * Triggers the periodic tasks of Akka's cluster daemon early: detecting unreachable members,
 * gossip, and admitting or removing members. With Ringfence's settings the daemon runs them every
 * two seconds, which is enough while nothing changes.
 *
 * <p>These messages are not public API. If Akka ignored one, its own timers would do the same work
 * later.
 */
final class ClusterDaemonTicks {
    private final ActorRef daemon;
    private final ActorRef self;
    private boolean gossips;

    ClusterDaemonTicks(ActorRef daemon, ActorRef self) {
        this.daemon = daemon;
        this.self = self;
    }

    /** Runs one round. Rounds alternate between regular gossip and urgent gossip only. */
    void next() {
        daemon.tell(ReapUnreachableTick$.MODULE$, self);
        gossips = !gossips;
        daemon.tell(gossips ? GossipTick$.MODULE$ : GossipSpeedupTick$.MODULE$, self);
        daemon.tell(LeaderActionsTick$.MODULE$, self);
    }
}
