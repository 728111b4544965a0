package io.ringfence.internal.runtime;

import akka.actor.Address;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Adapter;
import akka.cluster.Cluster;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import io.ringfence.RingfenceConfig;
import io.ringfence.internal.config.GuestConfig;
import io.ringfence.internal.config.HostPort;
import io.ringfence.internal.membership.OtherCluster;
import io.ringfence.internal.membership.OtherCluster.Response;
import io.ringfence.internal.membership.ReachabilityState;
import io.ringfence.protocol.Quorum;
import io.ringfence.protocol.ReplicaId;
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
 * A cluster in which this node reaches no quorum of the group's nodes, while another one may have
 * it: clusters never find one another again in Akka, so one founded during a partition, or beside
 * another, or of which the others began anew while this node slept, has to be left once somebody
 * listens where they are. Harmless to leave, for it cannot serve.
 *
 * <p>A member that is paused will resume in this cluster, so the node waits for it.
 *
 * <p>Nodes that lost their disks may meet in such a cluster, and all the voters that they are
 * configured with be there, while the group lives on elsewhere with others. So no group is founded
 * before the nodes that listen, and are no members, have said that they are of none.
 */
public final class IsolationMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(IsolationMonitor.class);
    private static final Duration PATIENCE = Duration.ofSeconds(10);
    private static final Duration SPREAD = Duration.ofSeconds(5);

    /** Of two isolated clusters, the one with the higher address soon joins the other. */
    private static final Duration GOING = Duration.ofMillis(900);

    private static final Duration AWAITING = Duration.ofSeconds(3);

    /**
     * A leader that is no member here may be an {@link UnknownMember}, which joins again by itself.
     * So a node that it serves stays, but no longer than this, and only in a cluster that had
     * another member to let that leader in.
     */
    private static final Duration SERVED = Duration.ofSeconds(30);

    /** Whoever listens for so long and says nothing is no node, or one that is paused. */
    private static final Duration SILENCE = Duration.ofSeconds(60);

    /** One that leaves needs no push, and one that was let in may be cut off before it is up. */
    private static final Set<MemberStatus> HERE =
            Set.of(MemberStatus.joining(), MemberStatus.weaklyUp(), MemberStatus.up());

    private final NodePlace place;
    private final ActorSystem<?> system;
    private final Supplier<List<HostPort>> nodes;
    private final ReachabilityState reachability;

    /** Spread at random, lest two islands be left for each other at once, over and over. */
    private final Duration patience =
            PATIENCE.plusMillis(ThreadLocalRandom.current().nextLong(SPREAD.toMillis()));

    private final UnknownMember unknown = new UnknownMember();
    private long reachableSinceNanos = -1;
    private long respondingSinceNanos;
    private long unservedSinceNanos;
    private boolean hadOthers;

    /**
     * @param nodes where the actors of all nodes listen, as far as that is known now; may wait
     */
    public IsolationMonitor(
            NodePlace place, ActorSystem<?> system, Supplier<List<HostPort>> nodes) {
        this.place = place;
        this.system = system;
        this.nodes = nodes;
        this.reachability = ReachabilityState.of(system);
        reachability.holdFounding(true);
    }

    /**
     * Why this node is to leave its cluster now, if it is. Asked repeatedly. A guest leaves no
     * cluster by itself: who is a member is for the application to say.
     */
    public Optional<String> reasonToLeave(long nowNanos) {
        Cluster cluster = Cluster.get(Adapter.toClassic(system));
        boolean abandoned = isAbandoned(cluster, nowNanos);
        if (GuestConfig.isGuest(system.settings().config())) return Optional.empty();
        if (abandoned) return Optional.of("there is a larger cluster");
        Set<Address> seenBy = cluster.state().getSeenBy();
        return unknown.staysUnknown(cluster.selfMember(), reached(cluster), seenBy, nowNanos)
                ? Optional.of("its members do not know that this node joined")
                : Optional.empty();
    }

    /** Whether the others could be reached for long enough, and did not come. */
    private boolean isAbandoned(Cluster cluster, long nowNanos) {
        if (!HERE.contains(cluster.selfMember().status())) {
            reachableSinceNanos = -1;
            return false;
        }
        hadOthers |= cluster.state().members().size() > 1;
        boolean island = isIsland(reached(cluster));
        // A process that is paused again and again misses the others whenever it is asked.
        boolean interrupted = !isIsland(heardMeanwhile(cluster));
        if (island && interrupted) reachableSinceNanos = -1;
        List<String> founding = island ? List.of() : reachability.foundingGroups();
        List<HostPort> there = island || !founding.isEmpty() ? listeningStrangers() : List.of();
        if (there.isEmpty()) {
            reachableSinceNanos = -1;
            reachability.holdFounding(false);
            return false;
        }
        if (reachableSinceNanos < 0) {
            reachableSinceNanos = nowNanos;
            respondingSinceNanos = nowNanos;
            unservedSinceNanos = nowNanos;
        }
        if (island) return isLeftBehind(cluster, there, nowNanos);
        return isFoundedBy(askOthers(cluster, there, founding), nowNanos - reachableSinceNanos);
    }

    /**
     * @param there the nodes that listen, and are not reachable as members
     */
    private boolean isLeftBehind(Cluster cluster, List<HostPort> there, long nowNanos) {
        reachability.holdFounding(true);
        if (there.stream().allMatch(node -> isPausedMember(cluster, node))) {
            respondingSinceNanos = nowNanos;
            unservedSinceNanos = nowNanos;
            return nowNanos - reachableSinceNanos >= SILENCE.toNanos();
        }
        if (hadOthers && reachability.isServed()) unservedSinceNanos = nowNanos;
        Map<String, Response> responses = askOthers(cluster, there, place.groups());
        return nowNanos - unservedSinceNanos >= patience(responses).toNanos()
                || nowNanos - respondingSinceNanos >= SERVED.toNanos();
    }

    /** Asks those of the nodes that are not members. */
    private Map<String, Response> askOthers(
            Cluster cluster, List<HostPort> there, List<String> groups) {
        List<String> others =
                there.stream()
                        .filter(node -> member(cluster, node).isEmpty())
                        .map(HostPort::toString)
                        .toList();
        return new OtherCluster(system).ask(others, groups);
    }

    private static boolean isPausedMember(Cluster cluster, HostPort node) {
        return member(cluster, node)
                        .filter(m -> !m.status().equals(MemberStatus.down()))
                        .isPresent()
                && SeedOrder.isPaused(node);
    }

    private static Optional<Member> member(Cluster cluster, HostPort node) {
        for (Member member : cluster.state().getMembers()) {
            if (member.address().hostPort().endsWith("@" + node)) return Optional.of(member);
        }
        return Optional.empty();
    }

    /** Whether one of them has a group that is to be founded here. */
    private boolean isFoundedBy(Map<String, Response> others, long waitedNanos) {
        boolean founded = others.values().stream().anyMatch(Response::hasFoundedGroup);
        boolean silent = !others.values().stream().allMatch(Response::complete);
        boolean held = founded || (silent && waitedNanos < SILENCE.toNanos());
        if (held && !reachability.isFoundingHeld()) {
            LOG.info("not bootstrapping a group yet: it may exist at {}", others.keySet());
        }
        reachability.holdFounding(held);
        return founded && waitedNanos >= AWAITING.toNanos();
    }

    /** Nodes without a cluster may be about to join this one. */
    private Duration patience(Map<String, Response> others) {
        List<String> elsewhere =
                others.keySet().stream().filter(node -> others.get(node).isInCluster()).toList();
        if (elsewhere.isEmpty()) return patience;
        String own = place.own();
        return elsewhere.stream().allMatch(node -> node.compareTo(own) < 0) ? GOING : AWAITING;
    }

    private boolean isIsland(Set<Member> reached) {
        Set<String> roles = new HashSet<>();
        for (Member member : reached) roles.addAll(member.getRoles());
        Set<ReplicaId> voters = reachability.voters();
        // A replica that joins does not know them yet. Alone it never will.
        if (voters.isEmpty()) return isAlone(reached);
        long replicas =
                voters.stream().map(RingfenceConfig::roleOf).filter(roles::contains).count();
        return replicas < Quorum.majorityOf(voters).needed();
    }

    private boolean isAlone(Set<Member> reached) {
        Member self = Cluster.get(Adapter.toClassic(system)).selfMember();
        return reached.stream()
                .filter(member -> member.hasRole(RingfenceConfig.ROLE))
                .allMatch(self::equals);
    }

    /** The members that this node reached at any moment since the previous check. */
    private Set<Member> heardMeanwhile(Cluster cluster) {
        Set<Member> members = reached(cluster);
        Set<String> heard = reachability.takeHeard();
        for (Member member : cluster.state().getMembers()) {
            boolean down = member.status().equals(MemberStatus.down());
            if (!down && heard.contains(member.address().toString())) members.add(member);
        }
        return members;
    }

    /**
     * As this node sees the others. Akka shows two nodes that miss each other as unreachable to
     * all, though this node may reach both.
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

    private List<HostPort> listeningStrangers() {
        List<HostPort> strangers = new ArrayList<>(nodes.get());
        for (Member member : reached(Cluster.get(Adapter.toClassic(system)))) {
            strangers.removeIf(seed -> member.address().hostPort().endsWith("@" + seed));
        }
        return strangers.stream().filter(SeedOrder::answers).toList();
    }
}
