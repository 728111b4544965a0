package io.ringfence.internal.replica.peers;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.cluster.ClusterEvent;
import akka.cluster.ClusterEvent.CurrentClusterState;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.cluster.UniqueAddress;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.GetCurrentState;
import akka.cluster.typed.Subscribe;
import io.ringfence.api.internal.client.Asks;
import io.ringfence.internal.replica.config.Roles;
import io.ringfence.internal.replica.context.GroupContext;
import io.ringfence.internal.replica.context.ReplicaIdentity;
import io.ringfence.internal.replica.message.GroupActorMessage;
import io.ringfence.internal.replica.message.StatusMessage;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * Detects another node that runs the same replica, started from a copy of its data. While both run,
 * neither responds to a leader. The node that joined later stops, and logs both addresses. A
 * replica that has moved is not a duplicate, because nothing responds at its old address, and
 * neither is a replica of another group.
 */
public final class DuplicateReplicaActor extends AbstractBehavior<DuplicateReplicaActor.Command> {
    public sealed interface Command {}

    /** The membership or the reachability has changed. */
    private enum Changed implements Command {
        INSTANCE
    }

    private record Members(CurrentClusterState state) implements Command {}

    private record PingResult(Member other, boolean responded) implements Command {}

    private final GroupContext shared;
    private final SoleOwnership sole;
    private final ActorRef<GroupActorMessage> group;
    private final Cluster cluster;
    private final ActorRef<CurrentClusterState> members;
    private final ReachabilityState reachability;

    // Possible duplicates that have responded, have timed out, or have a request in flight.
    private final Set<UniqueAddress> alive = new HashSet<>();
    private final Set<UniqueAddress> unresponsive = new HashSet<>();
    private final Set<UniqueAddress> pinging = new HashSet<>();

    public static Behavior<Command> create(
            GroupContext shared, SoleOwnership sole, ActorRef<GroupActorMessage> group) {
        return Behaviors.supervise(
                        Behaviors.<Command>setup(
                                context -> new DuplicateReplicaActor(context, shared, sole, group)))
                .onFailure(SupervisorStrategy.restart());
    }

    /** The verdict on the replica's identity has changed. */
    public static void recheck(ActorRef<Command> actor) {
        actor.tell(Changed.INSTANCE);
    }

    private DuplicateReplicaActor(
            ActorContext<Command> context,
            GroupContext shared,
            SoleOwnership sole,
            ActorRef<GroupActorMessage> group) {
        super(context);
        context.setLoggerName(DuplicateReplicaActor.class);
        this.shared = shared;
        this.sole = sole;
        this.group = group;
        this.cluster = Cluster.get(context.getSystem());
        this.reachability = ReachabilityState.of(context.getSystem());
        this.members = context.messageAdapter(CurrentClusterState.class, Members::new);
        subscribe(ClusterEvent.MemberEvent.class);
        subscribe(ClusterEvent.ReachabilityEvent.class);
        cluster.subscriptions().tell(new GetCurrentState(members));
    }

    private <E extends ClusterEvent.ClusterDomainEvent> void subscribe(Class<E> events) {
        ActorRef<E> changes = getContext().messageAdapter(events, event -> Changed.INSTANCE);
        cluster.subscriptions().tell(Subscribe.create(changes, events));
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessageEquals(Changed.INSTANCE, this::onChanged)
                .onMessage(Members.class, this::onMembers)
                .onMessage(PingResult.class, this::onPingResult)
                .build();
    }

    /** Events arrive one by one, and this node may be a member before it knows the others. */
    private Behavior<Command> onChanged() {
        cluster.subscriptions().tell(new GetCurrentState(members));
        return this;
    }

    private Behavior<Command> onMembers(Members m) {
        Member self = cluster.selfMember();
        Set<Member> all = new HashSet<>();
        m.state().getMembers().forEach(all::add);
        if (!all.contains(self)) return this;
        ReplicaIdentity.Verdict verdict = shared.identity().verdict();
        if (!verdict.permits()) {
            sole.markUncertain();
            return this;
        }
        all.removeIf(member -> verdict.isStranger(member) || verdict.isStarting(member));
        all.removeIf(member -> !mayBeThisReplica(member, m.state()));
        // An unresponsive member may only be slow, so it is polled until it responds or is gone.
        all.stream().filter(member -> !alive.contains(member.uniqueAddress())).forEach(this::ping);
        Optional<Member> other =
                all.stream()
                        .filter(member -> !unresponsive.contains(member.uniqueAddress()))
                        .findAny();
        if (other.isPresent()) return onPossibleDuplicate(self, other.get());
        sole.markSole();
        return this;
    }

    private boolean mayBeThisReplica(Member member, CurrentClusterState state) {
        return member.hasRole(Roles.roleOf(shared.replica()))
                && !member.address().equals(cluster.selfMember().address())
                && !member.status().equals(MemberStatus.down())
                && !member.status().equals(MemberStatus.removed())
                && !state.getUnreachable().contains(member)
                && !reachability.isGone(member.address().toString());
    }

    private Behavior<Command> onPossibleDuplicate(Member self, Member other) {
        if (alive.contains(other.uniqueAddress())) {
            sole.markDuplicate();
            if (isLeaving(other) || !other.isOlderThan(self)) return this;
            reportDuplicate(other);
            return Behaviors.stopped();
        }
        sole.markUncertain();
        return this;
    }

    private void ping(Member other) {
        if (!pinging.add(other.uniqueAddress())) return;
        Duration timeout = shared.settings().statusTimeout().multipliedBy(2);
        Asks.ask(
                getContext(),
                GroupNodes.statusAt(other.address(), getContext().getSystem(), shared),
                timeout,
                StatusMessage.Report::new,
                (StatusMessage.Reported reported, Throwable failure) ->
                        new PingResult(other, failure == null));
    }

    /** A leaving duplicate is about to be gone, so this node need not stop. */
    private static boolean isLeaving(Member member) {
        return member.status().equals(MemberStatus.leaving())
                || member.status().equals(MemberStatus.exiting());
    }

    private Behavior<Command> onPingResult(PingResult m) {
        UniqueAddress other = m.other().uniqueAddress();
        pinging.remove(other);
        (m.responded() ? alive : unresponsive).add(other);
        if (m.responded()) {
            unresponsive.remove(other);
            getContext()
                    .getLog()
                    .warn(
                            "replica {} runs at {} and at {}: both are ignored until one of them"
                                    + " stops",
                            shared.replica(),
                            cluster.selfMember().address(),
                            m.other().address());
        }
        return onChanged();
    }

    private void reportDuplicate(Member other) {
        String template =
                "replica %s runs at %s already, and this node at %s is a second one: is its data a"
                        + " copy? Stop one of them, and never start the copy again";
        String here = cluster.selfMember().address().toString();
        group.tell(
                new GroupActorMessage.Duplicate(
                        template.formatted(shared.replica(), other.address(), here)));
    }
}
