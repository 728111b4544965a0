package io.ringfence.internal.node.partition;

import akka.actor.typed.ActorSystem;
import akka.cluster.ClusterEvent.CurrentClusterState;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.cluster.UniqueAddress;
import akka.cluster.typed.Cluster;
import io.ringfence.api.internal.client.Deadline;
import io.ringfence.internal.replica.config.Roles;
import io.ringfence.internal.replica.context.ReplicaIdentity;
import io.ringfence.internal.replica.peers.ReachabilityState;
import io.ringfence.protocol.internal.partition.Placement;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Which nodes of a partitioned group are reachable, and since when. Has one writer. */
final class Presence {
    /** A node that has just started is busy with its replicas. */
    private static final Duration NEW = Duration.ofSeconds(2);

    /** Each pause of a node costs an election for each of its leaders, and pauses recur. */
    private static final Duration STEADY = Duration.ofSeconds(10);

    private static final Duration LOST = Duration.ofSeconds(30);
    private static final Set<MemberStatus> STAYING =
            Set.of(MemberStatus.joining(), MemberStatus.weaklyUp(), MemberStatus.up());

    private final ActorSystem<?> system;
    private final String role;
    private final ReplicaIdentity table;
    private final Map<String, UniqueAddress> processes = new HashMap<>();
    private final Map<String, Deadline> unsteady = new HashMap<>();
    private final Map<String, Deadline> missed = new ConcurrentHashMap<>();
    private final LiveProcesses live = new LiveProcesses();
    private volatile Set<String> up = Set.of();
    private Deadline calm = Deadline.after(Duration.ZERO);

    Presence(ActorSystem<?> system, String role, ReplicaIdentity table) {
        this.table = table;
        this.system = system;
        this.role = role;
    }

    void update(Map<String, Reports.Signed> reports) {
        CurrentClusterState state = Cluster.get(system).state();
        Set<String> now = new HashSet<>();
        Map<UniqueAddress, String> members = new HashMap<>();
        Map<UniqueAddress, String> gone = new HashMap<>();
        for (Member member : state.getMembers()) {
            if (!member.hasRole(role)) continue;
            String node = Roles.replicaOf(member.getRoles()).orElseThrow().name();
            if (ReachabilityState.of(system).isGone(member.address().toString())) {
                gone.put(member.uniqueAddress(), node);
                continue;
            }
            if (!isUp(member, state)) continue;
            members.put(member.uniqueAddress(), node);
            now.add(node);
            boolean resumed =
                    member.uniqueAddress().equals(processes.put(node, member.uniqueAddress()));
            if (!up.contains(node)) unsteady.put(node, Deadline.after(resumed ? STEADY : NEW));
        }
        if (!now.containsAll(up)) calm = Deadline.after(STEADY);
        missed.keySet().removeAll(now);
        live.update(members, gone, reports);
        up = Set.copyOf(now);
    }

    private boolean isUp(Member member, CurrentClusterState state) {
        return !table.verdict().isStranger(member)
                && !table.verdict().isStarting(member)
                && STAYING.contains(member.status())
                && !state.getUnreachable().contains(member);
    }

    /** Thread-safe. */
    Set<String> up() {
        return up;
    }

    /** Thread-safe. */
    PartitionsView view(Placement placement, Map<String, Reports.Signed> signed) {
        Map<String, NodeReport> reports = new HashMap<>();
        signed.forEach((node, each) -> reports.put(node, each.report()));
        return new PartitionsView(placement, reports, up, live.outdated(signed));
    }

    /** Whether the node has been missed for long. Thread-safe. */
    boolean isLost(String node) {
        return !up.contains(node)
                && missed.computeIfAbsent(node, n -> Deadline.after(LOST)).isOver();
    }

    boolean isSteady(String node) {
        return up.contains(node) && unsteady.get(node).isOver();
    }

    /** False just after a failover, which should not be followed by a second pause. */
    boolean isCalm() {
        return calm.isOver();
    }
}
