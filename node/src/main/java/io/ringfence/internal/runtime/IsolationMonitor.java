package io.ringfence.internal.runtime;

import akka.actor.Address;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Adapter;
import akka.cluster.Cluster;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import io.ringfence.ReplicaStatus;
import io.ringfence.RingfenceConfig;
import io.ringfence.internal.context.GuestConfig;
import io.ringfence.internal.membership.OtherCluster;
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
                ? Optional.of("its members have not heard that this node joined")
                : Optional.empty();
    }

    /** Whether the others could be reached for long enough, and did not come. */
    private boolean isAbandoned(Cluster cluster, long nowNanos) {
        if (!HERE.contains(cluster.selfMember().status())) {
            reachableSinceNanos = -1;
            return false;
        }
        hadOthers |= cluster.state().members().size() > 1;
        boolean island = isIsland(cluster);
        boolean founding = !island && reachability.isFounding();
        List<HostPort> there =
                island || founding
                        ? strangers().stream().filter(SeedOrder::answers).toList()
                        : List.of();
        if (there.isEmpty()) {
            reachableSinceNanos = -1;
            reachability.holdFounding(false);
            return false;
        }
        boolean served = hadOthers && reachability.isServed();
        if (reachableSinceNanos < 0 || served) unservedSinceNanos = nowNanos;
        if (reachableSinceNanos < 0) reachableSinceNanos = nowNanos;
        long waitedNanos = nowNanos - reachableSinceNanos;
        Map<String, Optional<ReplicaStatus>> others = ask(there);
        if (founding) return isFoundedBy(others, waitedNanos);
        reachability.holdFounding(true);
        return nowNanos - unservedSinceNanos >= patience(others).toNanos()
                || waitedNanos >= SERVED.toNanos();
    }

    private Map<String, Optional<ReplicaStatus>> ask(List<HostPort> there) {
        Set<String> members = new HashSet<>();
        Cluster.get(Adapter.toClassic(system))
                .state()
                .getMembers()
                .forEach(member -> members.add(member.address().hostPort()));
        List<String> others =
                there.stream()
                        .map(HostPort::toString)
                        .filter(node -> !members.contains(system.name() + "@" + node))
                        .toList();
        return new OtherCluster(system, place.group()).ask(others);
    }

    /** Whether one of them has the group that is to be founded here. */
    private boolean isFoundedBy(Map<String, Optional<ReplicaStatus>> others, long waitedNanos) {
        boolean founded =
                others.values().stream()
                        .flatMap(Optional::stream)
                        .anyMatch(status -> status.groupId().isPresent());
        boolean silent = others.containsValue(Optional.<ReplicaStatus>empty());
        boolean held = founded || (silent && waitedNanos < SILENCE.toNanos());
        if (held && !reachability.isFoundingHeld()) {
            LOG.info("founding no group yet: it may exist at {}", others.keySet());
        }
        reachability.holdFounding(held);
        return founded && waitedNanos >= AWAITING.toNanos();
    }

    /** Nodes without a cluster may be about to join this one. */
    private Duration patience(Map<String, Optional<ReplicaStatus>> others) {
        List<String> elsewhere =
                others.keySet().stream()
                        .filter(node -> others.get(node).filter(OtherCluster::isIn).isPresent())
                        .toList();
        if (elsewhere.isEmpty()) return patience;
        String own = place.own();
        return elsewhere.stream().allMatch(node -> node.compareTo(own) < 0) ? GOING : AWAITING;
    }

    private boolean isIsland(Cluster cluster) {
        Set<String> roles = new HashSet<>();
        for (Member member : reached(cluster)) roles.addAll(member.getRoles());
        Set<ReplicaId> voters = reachability.voters();
        // A replica that joins does not know them yet. Alone it never will.
        if (voters.isEmpty()) return isAlone(cluster);
        long replicas =
                voters.stream().map(RingfenceConfig::roleOf).filter(roles::contains).count();
        return replicas < Quorum.majorityOf(voters).needed();
    }

    private static boolean isAlone(Cluster cluster) {
        return reached(cluster).stream()
                .filter(member -> member.hasRole(RingfenceConfig.ROLE))
                .allMatch(cluster.selfMember()::equals);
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

    private List<HostPort> strangers() {
        List<HostPort> strangers = new ArrayList<>(nodes.get());
        for (Member member : reached(Cluster.get(Adapter.toClassic(system)))) {
            strangers.removeIf(seed -> member.address().hostPort().endsWith("@" + seed));
        }
        return strangers;
    }
}
