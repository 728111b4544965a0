package io.ringfence.internal.replica.leader;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.cluster.typed.Cluster;
import io.ringfence.api.Outcome;
import io.ringfence.internal.replica.context.GroupContext;
import io.ringfence.internal.replica.message.LeaderManagerMessage.Transfer;
import io.ringfence.internal.replica.message.LeaderManagerMessage.Transferred;
import io.ringfence.internal.replica.message.LeaderManagerMessage.YieldLeadership;
import io.ringfence.internal.replica.peers.GroupNodes;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.ReplicaId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The pending requests to transfer leadership to this node, until it leads or they time out. */
final class Transfers {
    private record Caller(ActorRef<Transferred> replyTo, long deadlineMillis) {}

    /** A request may be lost, or the leader may not be ready to step down. */
    private static final long RETRY_MILLIS = 500;

    private final GroupContext shared;
    private final ActorSystem<?> system;
    private final List<Caller> callers = new ArrayList<>();
    private long requestedAtMillis;

    Transfers(GroupContext shared, ActorSystem<?> system) {
        this.shared = shared;
        this.system = system;
    }

    boolean isBusy() {
        return !callers.isEmpty();
    }

    /** Adds a request whose target is this node. */
    void add(Transfer m) {
        long now = shared.clock().nowMillis();
        if (callers.isEmpty()) requestedAtMillis = now - RETRY_MILLIS;
        callers.add(new Caller(m.replyTo(), now + m.withinMillis()));
    }

    /** Forwards a request to its target node, which contacts the leader itself. */
    void forward(Transfer m) {
        GroupNodes groupNodes = GroupNodes.of(system, shared);
        if (!groupNodes.reachable().contains(m.to())) {
            reject(m, "the node of " + m.to() + " is unreachable");
        } else if (groupNodes.leaving().contains(m.to())) {
            reject(m, "the node of " + m.to() + " is leaving the cluster: choose another voter");
        } else {
            groupNodes.node(m.to()).orElseThrow().leadership().tell(m);
        }
    }

    static void reject(Transfer m, String reason) {
        m.replyTo().tell(rejected(reason));
    }

    private static Transferred rejected(String reason) {
        return new Transferred(new Outcome.Rejected<>(new Rejection.Failed(reason)));
    }

    /**
     * @param localFence the no-op entry of the leader on this node, if it is serving
     * @param remoteLeader the local replica of a live leader on another node
     */
    void onCheck(Optional<EntryId> localFence, Optional<ReplicaId> remoteLeader) {
        if (callers.isEmpty()) return;
        localFence.ifPresent(this::done);
        long now = shared.clock().nowMillis();
        expire(now);
        if (callers.isEmpty() || remoteLeader.isEmpty()) return;
        if (now - requestedAtMillis < RETRY_MILLIS) return;
        requestedAtMillis = now;
        requestYield(remoteLeader.get());
    }

    private void requestYield(ReplicaId leader) {
        GroupNodes groupNodes = GroupNodes.of(system, shared);
        Optional<GroupNodes.Node> node = groupNodes.node(leader);
        if (node.isEmpty()) return;
        node.get()
                .leadership()
                .tell(
                        new YieldLeadership(
                                Cluster.get(system).selfMember().uniqueAddress(),
                                shared.replica()));
    }

    private void expire(long now) {
        List<Caller> late = callers.stream().filter(a -> a.deadlineMillis() <= now).toList();
        String reason = "timed out: the leadership transfer has not completed yet";
        late.forEach(a -> a.replyTo().tell(new Transferred(new Outcome.Unknown<>(reason))));
        callers.removeAll(late);
    }

    void done(EntryId fence) {
        completeAll(new Transferred(new Outcome.Done<>(Payload.EMPTY, fence)));
    }

    void giveUp(String reason) {
        completeAll(new Transferred(new Outcome.Unknown<>(reason)));
    }

    private void completeAll(Transferred response) {
        callers.forEach(caller -> caller.replyTo().tell(response));
        callers.clear();
    }
}
