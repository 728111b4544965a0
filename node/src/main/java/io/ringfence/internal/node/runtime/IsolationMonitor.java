package io.ringfence.internal.node.runtime;

import akka.actor.Address;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Adapter;
import akka.cluster.Cluster;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import io.ringfence.api.internal.membership.Ports;
import io.ringfence.internal.node.membership.OtherCluster;
import io.ringfence.internal.node.membership.OtherCluster.Response;
import io.ringfence.internal.replica.config.Roles;
import io.ringfence.internal.replica.config.Settings;
import io.ringfence.internal.replica.peers.ReachabilityState;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.Quorum;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when this node should leave its cluster because it reaches no quorum there, while another
 * cluster may have one. Akka never merges clusters. A second cluster arises if it is formed during
 * a partition or alongside another, or if the other nodes restart while this one is paused. The
 * node leaves once the other nodes accept connections, which is safe because its cluster cannot
 * serve, except for some partitions.
 *
 * <p>A paused member will resume in this cluster, so the node waits for it.
 *
 * <p>Nodes that lost their disks may form such a cluster with all initial voters, while the group
 * runs elsewhere with other members. So no group is bootstrapped until every listening non-member
 * has reported that it does not have the group.
 */
public final class IsolationMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(IsolationMonitor.class);
    private static final Duration TIMEOUT_MIN = Duration.ofSeconds(10);
    private static final Duration TIMEOUT_JITTER = Duration.ofSeconds(5);

    /** Of two isolated clusters, the one with the higher address soon joins the other. */
    private static final Duration HIGHER_ADDRESS_TIMEOUT = Duration.ofMillis(900);

    private static final Duration OTHER_CLUSTER_TIMEOUT = Duration.ofSeconds(3);

    /**
     * A leader that is not a member here may be an {@link UnknownMember}, which rejoins by itself.
     * So a node that it serves stays for up to this long, if the cluster ever had another member
     * that could have admitted the leader.
     */
    private static final Duration SERVED_TIMEOUT = Duration.ofSeconds(30);

    /** A listener that does not respond for this long is either paused or not a Ringfence node. */
    private static final Duration UNRESPONSIVE_TIMEOUT = Duration.ofSeconds(60);

    /** A leaving node needs no downing. An admitted node may be partitioned before it is up. */
    private static final Set<MemberStatus> ACTIVE =
            Set.of(MemberStatus.joining(), MemberStatus.weaklyUp(), MemberStatus.up());

    private final NodePlace place;
    private final ActorSystem<?> system;
    private final Supplier<List<HostPort>> nodes;
    private final ReachabilityState reachability;

    /** Randomized, so that two isolated nodes do not keep leaving at the same time. */
    private final Duration timeout =
            TIMEOUT_MIN.plusMillis(ThreadLocalRandom.current().nextLong(TIMEOUT_JITTER.toMillis()));

    private final UnknownMember unknown = new UnknownMember();
    private long reachableSinceNanos = -1;
    private long respondingSinceNanos;
    private long unservedSinceNanos;
    private boolean hadOthers;

    /** {@code nodes} supplies the currently known addresses of all nodes, and may block. */
    public IsolationMonitor(
            NodePlace place, ActorSystem<?> system, Supplier<List<HostPort>> nodes) {
        this.place = place;
        this.system = system;
        this.nodes = nodes;
        this.reachability = ReachabilityState.of(system);
        reachability.holdFounding(true);
    }

    /**
     * Why this node should leave its cluster now, if it should. Called periodically. A guest never
     * leaves by itself, because the application controls the membership.
     */
    public Optional<String> reasonToLeave(long nowNanos) {
        Cluster cluster = Cluster.get(Adapter.toClassic(system));
        boolean abandoned = isAbandoned(cluster, nowNanos);
        if (Settings.of(system).guest()) return Optional.empty();
        if (abandoned) return Optional.of("there is a larger cluster");
        Set<Address> seenBy = cluster.state().getSeenBy();
        return unknown.staysUnknown(cluster.selfMember(), reached(cluster), seenBy, nowNanos)
                ? Optional.of("its members do not know that this node joined")
                : Optional.empty();
    }

    /** Whether other nodes have accepted connections for long enough without joining. */
    private boolean isAbandoned(Cluster cluster, long nowNanos) {
        if (!ACTIVE.contains(cluster.selfMember().status())) {
            reachableSinceNanos = -1;
            return false;
        }
        hadOthers |= cluster.state().members().size() > 1;
        boolean isolated = isIsolated(reached(cluster));
        // A process that pauses repeatedly may find the others unreachable at every check.
        boolean interrupted = !isIsolated(reachedSinceLastCheck(cluster));
        if (isolated && interrupted) reachableSinceNanos = -1;
        List<String> founding = isolated ? List.of() : reachability.foundingGroups();
        List<HostPort> listening =
                isolated || !founding.isEmpty() ? listeningNonMembers() : List.of();
        if (listening.isEmpty()) {
            reachableSinceNanos = -1;
            reachability.holdFounding(false);
            return false;
        }
        if (reachableSinceNanos < 0) {
            reachableSinceNanos = nowNanos;
            respondingSinceNanos = nowNanos;
            unservedSinceNanos = nowNanos;
        }
        if (isolated) return isLeftBehind(cluster, listening, nowNanos);
        return isFoundedBy(askOthers(cluster, listening, founding), nowNanos - reachableSinceNanos);
    }

    /** Takes the nodes that accept connections, but are not reachable members. */
    private boolean isLeftBehind(Cluster cluster, List<HostPort> listening, long nowNanos) {
        reachability.holdFounding(true);
        if (listening.stream().allMatch(node -> isPausedMember(cluster, node))) {
            respondingSinceNanos = nowNanos;
            unservedSinceNanos = nowNanos;
            return nowNanos - reachableSinceNanos >= UNRESPONSIVE_TIMEOUT.toNanos();
        }
        if (hadOthers && reachability.isServed()) unservedSinceNanos = nowNanos;
        Map<String, Response> responses = askOthers(cluster, listening, place.groups());
        return nowNanos - unservedSinceNanos >= timeout(responses).toNanos()
                || nowNanos - respondingSinceNanos >= SERVED_TIMEOUT.toNanos();
    }

    /** Requests the status from those nodes that are not members. */
    private Map<String, Response> askOthers(
            Cluster cluster, List<HostPort> listening, List<String> groups) {
        List<String> others =
                listening.stream()
                        .filter(node -> member(cluster, node).isEmpty())
                        .map(HostPort::toString)
                        .toList();
        return new OtherCluster(system).ask(others, groups);
    }

    private static boolean isPausedMember(Cluster cluster, HostPort node) {
        return member(cluster, node)
                        .filter(m -> !m.status().equals(MemberStatus.down()))
                        .isPresent()
                && Ports.isPaused(node.host(), node.port());
    }

    private static Optional<Member> member(Cluster cluster, HostPort node) {
        for (Member member : cluster.state().getMembers()) {
            if (member.address().hostPort().endsWith("@" + node)) return Optional.of(member);
        }
        return Optional.empty();
    }

    /** Whether another node already has a group that is about to be bootstrapped here. */
    private boolean isFoundedBy(Map<String, Response> others, long waitedNanos) {
        boolean founded = others.values().stream().anyMatch(Response::hasFoundedGroup);
        boolean silent = !others.values().stream().allMatch(Response::complete);
        boolean held = founded || (silent && waitedNanos < UNRESPONSIVE_TIMEOUT.toNanos());
        if (held && !reachability.isFoundingHeld()) {
            LOG.info("not bootstrapping a group yet: it may exist at {}", others.keySet());
        }
        reachability.holdFounding(held);
        return founded && waitedNanos >= OTHER_CLUSTER_TIMEOUT.toNanos();
    }

    /** Nodes without a cluster may be about to join this one. */
    private Duration timeout(Map<String, Response> others) {
        List<String> elsewhere =
                others.keySet().stream().filter(node -> others.get(node).isInCluster()).toList();
        if (elsewhere.isEmpty()) return timeout;
        String own = place.own();
        return elsewhere.stream().allMatch(node -> node.compareTo(own) < 0)
                ? HIGHER_ADDRESS_TIMEOUT
                : OTHER_CLUSTER_TIMEOUT;
    }

    private boolean isIsolated(Set<Member> reached) {
        Set<String> roles = new HashSet<>();
        for (Member member : reached) roles.addAll(member.getRoles());
        Set<ReplicaId> voters = reachability.voters();
        // A joining replica does not know the voters yet, and cannot learn them alone.
        if (voters.isEmpty()) return isAlone(reached);
        long replicas = voters.stream().map(Roles::roleOf).filter(roles::contains).count();
        return replicas < Quorum.majorityOf(voters).needed();
    }

    private boolean isAlone(Set<Member> reached) {
        Member self = Cluster.get(Adapter.toClassic(system)).selfMember();
        return reached.stream().filter(member -> member.hasRole(Roles.ROLE)).allMatch(self::equals);
    }

    /** The members that this node reached at any moment since the previous check. */
    private Set<Member> reachedSinceLastCheck(Cluster cluster) {
        Set<Member> members = reached(cluster);
        Set<String> heard = reachability.takeHeard();
        for (Member member : cluster.state().getMembers()) {
            boolean down = member.status().equals(MemberStatus.down());
            if (!down && heard.contains(member.address().toString())) members.add(member);
        }
        return members;
    }

    /**
     * The members that this node itself reaches. If two nodes cannot reach each other, Akka marks
     * both as unreachable everywhere, even where both are reachable.
     */
    private static Set<Member> reached(Cluster cluster) {
        Set<Member> reached = new HashSet<>();
        for (Member member : cluster.state().getMembers()) {
            boolean down = member.status().equals(MemberStatus.down());
            boolean available = cluster.failureDetector().isAvailable(member.address());
            if (!down && available) reached.add(member);
        }
        return reached;
    }

    private List<HostPort> listeningNonMembers() {
        List<HostPort> nonMembers = new ArrayList<>(nodes.get());
        for (Member member : reached(Cluster.get(Adapter.toClassic(system)))) {
            nonMembers.removeIf(seed -> member.address().hostPort().endsWith("@" + seed));
        }
        return nonMembers.stream().filter(SeedOrder::isListening).toList();
    }
}
