package io.ringfence.internal.leader;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.cluster.typed.Cluster;
import io.ringfence.api.Outcome;
import io.ringfence.internal.context.GroupContext;
import io.ringfence.internal.membership.GroupNodes;
import io.ringfence.internal.message.LeadershipTransferMessage.Transfer;
import io.ringfence.internal.message.LeadershipTransferMessage.Transferred;
import io.ringfence.internal.message.LeadershipTransferMessage.YieldLeadership;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.ReplicaId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The pending requests to transfer leadership to this node, until it leads or they time out. */
final class Transfers {
    private record Asker(ActorRef<Transferred> replyTo, long deadlineMillis) {}

    /** A request may be lost, or the leader may not be ready to step down. */
    private static final long ASK_AGAIN_MILLIS = 500;

    private final GroupContext shared;
    private final ActorSystem<?> system;
    private final List<Asker> askers = new ArrayList<>();
    private long askedAtMillis;

    Transfers(GroupContext shared, ActorSystem<?> system) {
        this.shared = shared;
        this.system = system;
    }

    boolean isBusy() {
        return !askers.isEmpty();
    }

    /** Adds a request whose target is this node. */
    void add(Transfer m) {
        long now = shared.timers().nowMillis();
        if (askers.isEmpty()) askedAtMillis = now - ASK_AGAIN_MILLIS;
        askers.add(new Asker(m.replyTo(), now + m.withinMillis()));
    }

    /** Forwards a request to its target node, which contacts the leader itself. */
    void forward(Transfer m) {
        GroupNodes groupNodes = GroupNodes.of(system, shared);
        if (!groupNodes.reachable().contains(m.to())) {
            refuse(m, "the node of " + m.to() + " is unreachable");
        } else if (groupNodes.leaving().contains(m.to())) {
            refuse(m, "the node of " + m.to() + " is leaving the cluster: choose another voter");
        } else if (!groupNodes.successors().contains(m.to())) {
            refuse(m, earlierVersion(m.to()));
        } else {
            groupNodes.node(m.to()).orElseThrow().leadership().tell(m);
        }
    }

    static String earlierVersion(ReplicaId replica) {
        return "the node of "
                + replica
                + " runs an earlier release that does not support leadership transfer: upgrade it"
                + " first";
    }

    static void refuse(Transfer m, String sentence) {
        m.replyTo().tell(refused(sentence));
    }

    private static Transferred refused(String sentence) {
        return new Transferred(new Outcome.Rejected<>(new Rejection.Failed(sentence)));
    }

    /**
     * @param leads the no-op entry of the leader on this node, if it is serving
     * @param elsewhere the local replica of a live leader on another node
     */
    void onTime(Optional<EntryId> leads, Optional<ReplicaId> elsewhere) {
        if (askers.isEmpty()) return;
        leads.ifPresent(this::done);
        long now = shared.timers().nowMillis();
        expire(now);
        if (askers.isEmpty() || elsewhere.isEmpty()) return;
        if (now - askedAtMillis < ASK_AGAIN_MILLIS) return;
        askedAtMillis = now;
        ask(elsewhere.get());
    }

    private void ask(ReplicaId leader) {
        GroupNodes groupNodes = GroupNodes.of(system, shared);
        Optional<GroupNodes.Node> node = groupNodes.node(leader);
        if (node.isEmpty()) return;
        boolean moves =
                groupNodes.successors().contains(leader) || groupNodes.leaving().contains(leader);
        if (!moves && groupNodes.reachable().contains(leader)) {
            answer(refused(earlierVersion(leader)));
            return;
        }
        node.get()
                .leadership()
                .tell(
                        new YieldLeadership(
                                Cluster.get(system).selfMember().uniqueAddress(),
                                shared.replica()));
    }

    private void expire(long now) {
        List<Asker> late = askers.stream().filter(a -> a.deadlineMillis() <= now).toList();
        String reason = "timed out: the leadership transfer has not completed yet";
        late.forEach(a -> a.replyTo().tell(new Transferred(new Outcome.Unknown<>(reason))));
        askers.removeAll(late);
    }

    void done(EntryId fence) {
        answer(new Transferred(new Outcome.Done<>(Payload.EMPTY, fence)));
    }

    void giveUp(String reason) {
        answer(new Transferred(new Outcome.Unknown<>(reason)));
    }

    private void answer(Transferred told) {
        askers.forEach(asker -> asker.replyTo().tell(told));
        askers.clear();
    }
}
