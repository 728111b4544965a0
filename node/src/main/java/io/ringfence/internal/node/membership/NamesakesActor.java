package io.ringfence.internal.node.membership;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.Props;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import akka.cluster.ClusterEvent.CurrentClusterState;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.cluster.UniqueAddress;
import akka.cluster.typed.Cluster;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ringfence.api.internal.client.Actors;
import io.ringfence.api.internal.client.KnownGroups;
import io.ringfence.internal.replica.config.Roles;
import io.ringfence.internal.replica.context.GroupContext;
import io.ringfence.internal.replica.context.ReplicaIdentity;
import io.ringfence.internal.replica.message.JsonExchange;
import io.ringfence.internal.replica.peers.GroupNodes;
import io.ringfence.internal.replica.peers.ReachabilityState;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.identity.GroupIdentity;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Exchanges the identities of this node's replicas with all other nodes, and gives each replica its
 * verdict (ADR 0077). A node asks the others when it meets them, and when one of its own identities
 * or activities has changed. The request names the sender's revision, so the other node asks back
 * if it has missed that. Nothing is sent in a steady cluster.
 */
public final class NamesakesActor extends AbstractBehavior<NamesakesActor.Command> {
    /** A replica that has just started waits this long for a node that is paused. */
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private static final int DOUBLINGS_MAX = 4;

    /** How long the status names a stranger that has left, which may be restarting in a loop. */
    private static final Duration REMEMBERED = Duration.ofMinutes(10);

    /** How often the replicas' activities are checked while a stranger is present. */
    private static final Duration RECHECK = Duration.ofMillis(100);

    public sealed interface Command {}

    private record Started(GroupContext shared) implements Command {}

    /** The replica of a partition has stopped. */
    public record Stopped(String group) implements Command {}

    private record Read(String group) implements Command {}

    private record Recheck() implements Command {}

    private record MembershipChanged() implements Command {}

    private record Members(CurrentClusterState state) implements Command {}

    private record Asked(JsonNode request, CompletableFuture<JsonNode> response)
            implements Command {}

    /** The response to a request that was sent at that revision of this node. */
    private record Responded(UniqueAddress member, long revision, Optional<JsonNode> response)
            implements Command {}

    private record Forget(UniqueAddress member) implements Command {}

    /** The exchange with one member. */
    private static final class Link {
        Optional<JsonNode> response = Optional.empty();

        /** The revision of this node at the last request that got a response. */
        long sent = -1;

        /** The member's revision in {@link #response}, and the newest one that it has named. */
        long received = -1;

        long announced;
        int timeouts;
        boolean asking;
    }

    private final TimerScheduler<Command> timers;
    private final ReplicaId here;
    private final Cluster cluster;
    private final ActorRef<CurrentClusterState> memberAdapter;
    private final JsonExchange exchange;
    private final Map<String, GroupContext> own = new TreeMap<>();

    /** The revision at which each replica was first read. */
    private final Map<String, Long> readAt = new HashMap<>();

    private final Map<UniqueAddress, Link> links = new HashMap<>();
    private final Map<UniqueAddress, Namesakes.Peer> departed = new HashMap<>();
    private Map<UniqueAddress, Member> members = Map.of();
    private Set<Member> outdated = Set.of();
    private Set<Member> unreachable = Set.of();
    private List<Precedence.Activity> announced = List.of();
    private boolean joined;
    private long revision;

    public static ActorRef<Command> start(ActorSystem<?> system, ReplicaId here, Props props) {
        Behavior<Command> behavior =
                Actors.withTimers((context, timers) -> new NamesakesActor(context, timers, here));
        return system.systemActorOf(
                Behaviors.supervise(behavior).onFailure(SupervisorStrategy.resume()),
                "ringfence.namesakes",
                props);
    }

    /** Holds back a replica that is about to start, until it has been compared. */
    public static void add(
            ActorSystem<?> system,
            ActorRef<Command> actor,
            GroupContext shared,
            ReplicaIdentity.Role role) {
        String group = shared.group();
        ReplicaIdentity identity = shared.identity();
        KnownGroups known = KnownGroups.of(system);
        if (role.table().isEmpty()) known.awaitOwn(group);
        identity.await(
                role,
                now -> {
                    if (role.isTable()) {
                        known.ownTable(group, now);
                    } else if (role.table().isEmpty() || now.isFinal()) {
                        // The clients outlive a partition's replica, so they need a final identity.
                        known.own(group, now);
                    }
                    actor.tell(new Read(group));
                });
        actor.tell(new Started(shared));
    }

    private NamesakesActor(
            ActorContext<Command> context, TimerScheduler<Command> timers, ReplicaId here) {
        super(context);
        context.setLoggerName(NamesakesActor.class);
        this.timers = timers;
        this.here = here;
        this.cluster = Cluster.get(context.getSystem());
        this.memberAdapter = context.messageAdapter(CurrentClusterState.class, Members::new);
        ActorRef<Command> self = context.getSelf();
        this.exchange =
                new JsonExchange(
                        context.getSystem(),
                        "ringfence.identities",
                        request -> {
                            CompletableFuture<JsonNode> response = new CompletableFuture<>();
                            self.tell(new Asked(request, response));
                            return response;
                        });
        GroupNodes.subscribeToChanges(context, new MembershipChanged());
        onMembershipChanged();
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessage(Started.class, this::onStarted)
                .onMessage(Stopped.class, this::onStopped)
                .onMessage(Read.class, this::onRead)
                .onMessage(Recheck.class, m -> compare())
                .onMessage(MembershipChanged.class, m -> onMembershipChanged())
                .onMessage(Members.class, this::onMembers)
                .onMessage(Asked.class, this::onAsked)
                .onMessage(Responded.class, this::onResponded)
                .onMessage(Forget.class, this::onForget)
                .build();
    }

    private Behavior<Command> onStarted(Started m) {
        own.put(m.shared().group(), m.shared());
        return this;
    }

    private Behavior<Command> onStopped(Stopped m) {
        own.remove(m.group());
        readAt.remove(m.group());
        revision++;
        return compare();
    }

    private Behavior<Command> onRead(Read m) {
        GroupContext shared = own.get(m.group());
        if (shared == null || shared.identity().own().isEmpty()) return this;
        readAt.putIfAbsent(m.group(), revision + 1);
        revision++;
        return compare();
    }

    private Behavior<Command> onMembershipChanged() {
        GroupNodes.requestClusterState(getContext().getSystem(), memberAdapter);
        return this;
    }

    private Behavior<Command> onMembers(Members m) {
        Map<UniqueAddress, Member> now = new HashMap<>();
        Set<Member> old = new HashSet<>();
        for (Member member : m.state().getMembers()) {
            if (member.status().equals(MemberStatus.down())) continue;
            if (member.hasRole(Roles.IDENTIFIES)) {
                now.put(member.uniqueAddress(), member);
            } else if (Roles.replicaOf(member.getRoles()).isPresent()) {
                old.add(member);
                if (!outdated.contains(member)) logOutdated(member);
            }
        }
        outdated = old;
        joined |= isMember(m.state());
        now.remove(cluster.selfMember().uniqueAddress());
        Namesakes before = namesakes();
        for (Namesakes.Peer peer : before.peers()) {
            if (peer.present() && !now.containsKey(peer.member()) && before.isStranger(peer)) {
                remember(peer);
            }
        }
        members = now;
        unreachable = m.state().getUnreachable();
        links.keySet().retainAll(now.keySet());
        now.keySet().forEach(member -> links.computeIfAbsent(member, any -> new Link()));
        return compare();
    }

    private void logOutdated(Member member) {
        getContext()
                .getLog()
                .warn(
                        "the node {} is ignored, because it{}",
                        asOutdated(member).name(),
                        KnownGroups.OUTDATED);
    }

    private Namesakes.Peer asOutdated(Member member) {
        ReplicaId replica = Roles.replicaOf(member.getRoles()).orElseThrow();
        return new Namesakes.Peer(
                member.uniqueAddress(), replica, Map.of(), true, isReachable(member));
    }

    private boolean isMember(CurrentClusterState state) {
        for (Member member : state.getMembers()) {
            if (member.uniqueAddress().equals(cluster.selfMember().uniqueAddress())) return true;
        }
        return false;
    }

    private void remember(Namesakes.Peer left) {
        departed.put(
                left.member(),
                new Namesakes.Peer(left.member(), left.replica(), left.groups(), false, false));
        timers.startSingleTimer(new Forget(left.member()), REMEMBERED);
    }

    private Behavior<Command> onForget(Forget m) {
        departed.remove(m.member());
        return compare();
    }

    /** A member that this node does not know yet is asked as soon as it does. */
    private Behavior<Command> onAsked(Asked m) {
        ReplicaDescriptions described = announce();
        ObjectNode response = envelope();
        described.write(m.request(), response);
        m.response().complete(response);
        links.forEach(
                (member, link) -> {
                    if (member.longUid() != m.request().path("member").asLong()) return;
                    link.announced =
                            Math.max(link.announced, m.request().path("revision").asLong());
                    // The request that has no response yet may have come before that node's start.
                    if (link.response.isEmpty() || link.timeouts > 0) link.asking = false;
                });
        ask();
        return this;
    }

    private ObjectNode envelope() {
        return JsonNodeFactory.instance
                .objectNode()
                .put("member", cluster.selfMember().uniqueAddress().longUid())
                .put("revision", revision);
    }

    private Behavior<Command> onResponded(Responded m) {
        Link link = links.get(m.member());
        if (link == null) return this;
        link.asking = false;
        if (m.response().isEmpty()) {
            if (link.sent < m.revision() || link.received < link.announced) link.timeouts++;
            return compare();
        }
        JsonNode response = m.response().get();
        link.timeouts = 0;
        link.sent = Math.max(link.sent, m.revision());
        if (response.path("member").asLong() != m.member().longUid()) {
            // The member's process has exited, and the next one is about to join.
            link.announced = link.received;
        } else if (response.path("revision").asLong() >= link.received) {
            link.received = response.path("revision").asLong();
            link.response = Optional.of(response);
            forgetPredecessors(m.member(), groupsAt(m.member()).keySet());
        }
        return compare();
    }

    private Map<String, Precedence.Replica> groupsAt(UniqueAddress member) {
        return links.get(member)
                .response
                .map(
                        json ->
                                ReplicaDescriptions.read(json, members.get(member).upNumber())
                                        .groups())
                .orElse(Map.of());
    }

    private ReplicaDescriptions describe() {
        return ReplicaDescriptions.of(
                readAt.keySet().stream().map(own::get).toList(), cluster.selfMember().upNumber());
    }

    /** Like {@link #describe}, and starts a new revision if an activity has changed. */
    private ReplicaDescriptions announce() {
        ReplicaDescriptions now = describe();
        if (!now.activities().equals(announced)) revision++;
        announced = now.activities();
        return now;
    }

    /** What a restarted node says replaces what it said before. */
    private void forgetPredecessors(UniqueAddress member, Set<String> groups) {
        if (groups.isEmpty()) return;
        departed.keySet().removeIf(earlier -> earlier.address().equals(member.address()));
    }

    private void ask() {
        links.forEach(
                (member, link) -> {
                    boolean due = link.sent < revision || link.received < link.announced;
                    if (!due || link.asking || unreachable.contains(members.get(member))) return;
                    link.asking = true;
                    long at = revision;
                    Duration within =
                            TIMEOUT.multipliedBy(1L << Math.min(link.timeouts, DOUBLINGS_MAX));
                    getContext()
                            .pipeToSelf(
                                    exchange.send(
                                            member.address().toString(),
                                            ReplicaDescriptions.mark(envelope()),
                                            within),
                                    (json, failure) ->
                                            new Responded(member, at, Optional.ofNullable(json)));
                });
    }

    private Behavior<Command> compare() {
        Namesakes namesakes = namesakes();
        own.forEach(
                (group, shared) -> {
                    ReplicaIdentity identity = shared.identity();
                    ReplicaIdentity.Verdict before = identity.verdict();
                    boolean compared = before.compared() || isCompared(group);
                    ReplicaIdentity.Verdict now =
                            namesakes.verdict(group, compared, starting(identity, group));
                    if (identity.table().isEmpty()) logNew(before.named(), now.named());
                    identity.verdict(now);
                });
        announce();
        ask();
        if (namesakes.peers().stream()
                .anyMatch(peer -> peer.present() && namesakes.isStranger(peer))) {
            timers.startSingleTimer(new Recheck(), RECHECK);
        }
        return this;
    }

    private void logNew(List<ReplicaIdentity.Stranger> before, List<ReplicaIdentity.Stranger> now) {
        for (ReplicaIdentity.Stranger each : now) {
            if (each.present() && !before.contains(each)) {
                getContext().getLog().warn("two groups have one name: {}", each.sentence());
            }
        }
    }

    /**
     * Only a response to a request that followed the reading counts. Of two nodes that start
     * together, at least one then knows the other's identity before it acts. A restored group
     * serves nobody yet, so it also waits for a node that is only slow.
     */
    private boolean isCompared(String group) {
        if (!joined || !readAt.containsKey(group)) return false;
        GroupIdentity identity = own.get(group).identity().own().orElseThrow();
        boolean patient = !identity.isFinal() && identity.generation() > 0;
        return members.values().stream()
                .filter(this::isReachable)
                .map(member -> links.get(member.uniqueAddress()))
                .allMatch(
                        link -> link.sent >= readAt.get(group) || (link.timeouts > 0 && !patient));
    }

    private boolean isReachable(Member member) {
        return !unreachable.contains(member)
                && !ReachabilityState.of(getContext().getSystem())
                        .isGone(member.address().toString());
    }

    /**
     * A twin that has not read its replica, or whose replica is empty, holds itself back. So does
     * one that has not responded yet to a node that was there before it.
     */
    private Set<UniqueAddress> starting(ReplicaIdentity identity, String group) {
        boolean hasData = identity.own().filter(GroupIdentity::isFinal).isPresent();
        Set<UniqueAddress> starting = new HashSet<>();
        links.forEach(
                (member, link) -> {
                    if (!hasTwin(member)) return;
                    Precedence.Replica twin = groupsAt(member).get(group);
                    boolean idle =
                            twin == null
                                    ? link.response.isPresent() || identity.hasServed()
                                    : hasData && twin.identity().equals(GroupIdentity.NONE);
                    if (idle) starting.add(member);
                });
        return starting;
    }

    private boolean hasTwin(UniqueAddress member) {
        ReplicaId replica = replicaAt(member);
        return replica.equals(here)
                || members.keySet().stream()
                        .anyMatch(
                                other -> !other.equals(member) && replicaAt(other).equals(replica));
    }

    private ReplicaId replicaAt(UniqueAddress member) {
        return Roles.replicaOf(members.get(member).getRoles()).orElseThrow();
    }

    private Namesakes namesakes() {
        List<Namesakes.Peer> peers = new ArrayList<>(departed.values());
        for (UniqueAddress member : links.keySet()) {
            boolean reachable = isReachable(members.get(member));
            peers.add(
                    new Namesakes.Peer(
                            member, replicaAt(member), groupsAt(member), true, reachable));
        }
        Map<String, ReplicaIdentity> identities = new TreeMap<>();
        own.forEach((group, shared) -> identities.put(group, shared.identity()));
        return new Namesakes(
                here,
                identities,
                describe().groups(),
                peers,
                outdated.stream().map(this::asOutdated).toList());
    }
}
