package io.ringfence.internal.partition;

import akka.actor.typed.ActorSystem;
import akka.cluster.ClusterEvent.CurrentClusterState;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.cluster.UniqueAddress;
import akka.cluster.typed.Cluster;
import io.ringfence.RingfenceConfig;
import io.ringfence.api.internal.client.Deadline;
import io.ringfence.internal.context.ReplicaIdentity;
import io.ringfence.internal.membership.ReachabilityState;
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
    private volatile Set<String> up = Set.of();
    private Deadline calm = Deadline.after(Duration.ZERO);

    Presence(ActorSystem<?> system, String role, ReplicaIdentity table) {
        this.table = table;
        this.system = system;
        this.role = role;
    }

    void update() {
        CurrentClusterState state = Cluster.get(system).state();
        Set<String> now = new HashSet<>();
        for (Member member : state.getMembers()) {
            if (!isUp(member, state)) continue;
            String node = RingfenceConfig.replicaOf(member.getRoles()).orElseThrow().name();
            now.add(node);
            boolean resumed =
                    member.uniqueAddress().equals(processes.put(node, member.uniqueAddress()));
            if (!up.contains(node)) unsteady.put(node, Deadline.after(resumed ? STEADY : NEW));
        }
        if (!now.containsAll(up)) calm = Deadline.after(STEADY);
        missed.keySet().removeAll(now);
        up = Set.copyOf(now);
    }

    private boolean isUp(Member member, CurrentClusterState state) {
        return member.hasRole(role)
                && !table.verdict().isStranger(member)
                && !table.verdict().isStarting(member)
                && STAYING.contains(member.status())
                && !state.getUnreachable().contains(member)
                && !ReachabilityState.of(system).isGone(member.address().toString());
    }

    /** Thread-safe. */
    Set<String> up() {
        return up;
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
