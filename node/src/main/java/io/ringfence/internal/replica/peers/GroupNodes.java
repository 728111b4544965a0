package io.ringfence.internal.replica.peers;

import akka.actor.Address;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.ActorContext;
import akka.cluster.ClusterEvent;
import akka.cluster.ClusterEvent.CurrentClusterState;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.ClusterStateSubscription;
import akka.cluster.typed.GetCurrentState;
import akka.cluster.typed.Subscribe;
import io.ringfence.internal.replica.config.Roles;
import io.ringfence.internal.replica.context.GroupContext;
import io.ringfence.internal.replica.context.ReplicaIdentity;
import io.ringfence.internal.replica.message.LeaderManagerMessage;
import io.ringfence.internal.replica.message.ReplicaMessage;
import io.ringfence.internal.replica.message.RouterMessage;
import io.ringfence.internal.replica.message.StatusMessage;
import io.ringfence.protocol.ReplicaId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The addresses of a group's actors on all nodes, from the cluster's membership: a member's role
 * names its replica, and the actors have the same paths everywhere. The nodes of other groups of
 * that name are left out. Immutable.
 *
 * @param successors the replicas whose nodes can take over: reachable, and not leaving
 * @param leaving the replicas whose nodes are reachable, and are leaving the cluster
 */
public record GroupNodes(
        Map<ReplicaId, Node> nodes,
        Set<ReplicaId> reachable,
        Set<ReplicaId> alive,
        Set<ReplicaId> successors,
        Set<ReplicaId> leaving) {
    public static final String REPLICA = "replica";
    public static final String ROUTER = "router";
    public static final String STATUS = "status";
    public static final String SUCCESSION = "succession";

    /** Clients address the gateway by this actor name: see {@code ClientWire.pathOf}. */
    public static final String GATEWAY = "door";

    private static final Set<MemberStatus> LEAVING =
            Set.of(MemberStatus.leaving(), MemberStatus.exiting());

    /** The actors of the group on one node. */
    public record Node(
            String address,
            ActorRef<ReplicaMessage> replica,
            ActorRef<RouterMessage> router,
            ActorRef<StatusMessage> status,
            ActorRef<LeaderManagerMessage> leadership) {}

    /** Sends the message to the actor whenever the membership or the reachability changes. */
    public static <C> void subscribeToChanges(ActorContext<C> context, C message) {
        ActorRef<ClusterEvent.ClusterDomainEvent> self =
                context.messageAdapter(ClusterEvent.ClusterDomainEvent.class, event -> message);
        ActorRef<ClusterStateSubscription> subscriptions =
                Cluster.get(context.getSystem()).subscriptions();
        subscriptions.tell(Subscribe.create(self.narrow(), ClusterEvent.MemberEvent.class));
        subscriptions.tell(Subscribe.create(self.narrow(), ClusterEvent.ReachabilityEvent.class));
    }

    /**
     * Sends the actor the current members. The publisher of cluster events knows them before {@code
     * Cluster.state} does.
     */
    public static void requestClusterState(
            ActorSystem<?> system, ActorRef<CurrentClusterState> replyTo) {
        Cluster.get(system).subscriptions().tell(new GetCurrentState(replyTo));
    }

    /** The name of the group's actor on every node, under {@code /system}. */
    public static String nameOf(String group) {
        return "ringfence-" + group;
    }

    /** What precedes the names of the group's actors on the node at that address. */
    public static String pathOf(String address, String group) {
        return address + "/system/" + nameOf(group) + "/";
    }

    /** Uses {@code Cluster.state}, which is cheap but may be slightly stale. */
    public static GroupNodes of(ActorSystem<?> system, GroupContext shared) {
        return of(Cluster.get(system).state(), system, shared);
    }

    public static GroupNodes of(
            CurrentClusterState state, ActorSystem<?> system, GroupContext shared) {
        ReachabilityState reachability = ReachabilityState.of(system);
        Set<Member> gone = new HashSet<>();
        for (Member member : state.getMembers()) {
            if (reachability.isGone(member.address().toString())) gone.add(member);
        }
        Set<Member> unreachable = new HashSet<>(state.getUnreachable());
        unreachable.addAll(gone);
        ActorRefResolver resolver = ActorRefResolver.get(system);
        Map<ReplicaId, Node> nodes = new HashMap<>();
        Set<ReplicaId> reachable = new TreeSet<>();
        Set<ReplicaId> alive = new TreeSet<>();
        Set<ReplicaId> successors = new TreeSet<>();
        Set<ReplicaId> leaving = new TreeSet<>();
        ReplicaIdentity.Verdict verdict = shared.identity().verdict();
        List<Member> ours = new ArrayList<>();
        Set<Member> avoided = new HashSet<>(unreachable);
        for (Member member : state.getMembers()) {
            if (!verdict.isStranger(member)) ours.add(member);
            if (verdict.isStarting(member)) avoided.add(member);
        }
        for (ReplicaId replica : relevantReplicas(ours, shared)) {
            Optional<Member> member = memberOf(replica, ours, avoided);
            member.map(m -> node(resolver, m.address().toString(), shared))
                    .ifPresent(node -> nodes.put(replica, node));
            if (member.isEmpty()) continue;
            if (!gone.contains(member.get())) alive.add(replica);
            if (unreachable.contains(member.get())) continue;
            reachable.add(replica);
            if (LEAVING.contains(member.get().status())) leaving.add(replica);
            else successors.add(replica);
        }
        return new GroupNodes(nodes, reachable, alive, successors, leaving);
    }

    /** The initial voters, the current members, and the replicas that are waiting to be added. */
    private static Set<ReplicaId> relevantReplicas(List<Member> members, GroupContext shared) {
        if (shared.warmup()) return Set.of();
        Set<ReplicaId> wanted = new TreeSet<>(shared.members().replicas());
        if (shared.isPartition()) {
            wanted.addAll(shared.placed().orElseThrow().get());
            return wanted;
        }
        wanted.addAll(shared.members().initialVoters());
        for (Member member : members) {
            if (!member.hasRole(Roles.JOINS)) continue;
            wanted.addAll(Roles.replicaOf(member.getRoles()).stream().toList());
        }
        return wanted;
    }

    /**
     * A replica that has moved to another node appears twice until its old member is removed.
     * Prefers the reachable member, and then the one that joined later.
     */
    private static Optional<Member> memberOf(
            ReplicaId replica, Iterable<Member> members, Set<Member> unreachable) {
        Member best = null;
        for (Member member : members) {
            boolean gone =
                    member.status().equals(MemberStatus.down())
                            || member.status().equals(MemberStatus.removed());
            if (gone || !member.hasRole(Roles.roleOf(replica))) continue;
            if (best == null || isBetter(member, best, unreachable)) best = member;
        }
        return Optional.ofNullable(best);
    }

    private static boolean isBetter(Member one, Member other, Set<Member> unreachable) {
        boolean reachable = !unreachable.contains(one);
        boolean otherReachable = !unreachable.contains(other);
        if (reachable != otherReachable) return reachable;
        int stage = stage(one);
        int otherStage = stage(other);
        return stage == otherStage ? other.isOlderThan(one) : stage < otherStage;
    }

    /**
     * Orders members by join progress. Only members that have been {@code Up} have an age, and no
     * member becomes {@code Up} while another is unreachable.
     */
    private static int stage(Member member) {
        if (member.status().equals(MemberStatus.joining())) return 0;
        return member.status().equals(MemberStatus.weaklyUp()) ? 1 : 2;
    }

    /** The status actor of the group on the node at that address. */
    static ActorRef<StatusMessage> statusAt(
            Address address, ActorSystem<?> system, GroupContext shared) {
        return node(ActorRefResolver.get(system), address.toString(), shared).status();
    }

    private static Node node(ActorRefResolver resolver, String address, GroupContext shared) {
        String base = pathOf(address, shared.group());
        return new Node(
                address,
                resolver.resolveActorRef(base + REPLICA),
                resolver.resolveActorRef(base + ROUTER),
                resolver.resolveActorRef(base + STATUS),
                resolver.resolveActorRef(base + SUCCESSION));
    }

    public Optional<Node> node(ReplicaId replica) {
        return Optional.ofNullable(nodes.get(replica));
    }

    /** The replicas whose nodes are members, unless their processes are known to have exited. */
    public SortedSet<ReplicaId> replicas() {
        return new TreeSet<>(alive);
    }

    /** All nodes except that of the given replica. */
    public List<Node> others(ReplicaId replica) {
        Map<ReplicaId, Node> others = new HashMap<>(nodes);
        others.remove(replica);
        return new ArrayList<>(others.values());
    }

    public List<Node> all() {
        return new ArrayList<>(nodes.values());
    }
}
