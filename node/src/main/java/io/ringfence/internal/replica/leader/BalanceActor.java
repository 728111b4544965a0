package io.ringfence.internal.replica.leader;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import akka.cluster.ClusterEvent.ReachableMember;
import akka.cluster.Member;
import akka.cluster.typed.Cluster;
import io.ringfence.api.internal.client.Actors;
import io.ringfence.internal.replica.config.Roles;
import io.ringfence.internal.replica.context.GroupContext;
import io.ringfence.internal.replica.context.PublishedState;
import io.ringfence.internal.replica.message.LeaderManagerMessage;
import io.ringfence.internal.replica.message.LeaderManagerMessage.YieldLeadership;
import io.ringfence.internal.replica.peers.GroupNodes;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.ServingState;
import io.ringfence.protocol.internal.leader.Balance;
import io.ringfence.protocol.internal.values.LeaderId;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Transfers leadership from this node to others until all nodes lead about equally many groups
 * ({@link Balance}). It runs after a start, and when nodes join or leave. In between, leaders stay
 * where they are, even after a manual transfer. A node that was unreachable becomes a target again
 * once it has been reachable for a while. The actor is idle on a node with only one group.
 */
public final class BalanceActor extends AbstractBehavior<BalanceActor.Command> {
    public sealed interface Command {}

    /** A group that was started on this node. */
    public record Started(GroupContext shared, ActorRef<LeaderManagerMessage> leadership)
            implements Command {}

    private record Changed() implements Command {}

    /** A member was unreachable, and is reachable again. */
    private record Resumed(Member member) implements Command {}

    private record Steady(ReplicaId replica) implements Command {}

    private record Check() implements Command {}

    /** Long enough for a transfer to complete, and for this node to learn of it. */
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(250);

    /** The interval while transfers make no progress, for example to a recovering replica. */
    private static final Duration SLOW_CHECK_INTERVAL = Duration.ofSeconds(5);

    /** Each pause of a node costs an election for each of its leaders, and pauses recur. */
    private static final Duration STEADY = Duration.ofSeconds(10);

    private static final int FAST_CHECKS_MAX = 200;

    private final TimerScheduler<Command> timers;
    private final Duration steady;
    private final SortedMap<String, Started> groups = new TreeMap<>();
    private final Set<ReplicaId> unsteady = new TreeSet<>();
    private String lastMoved = "";
    private int checks;

    public static Behavior<Command> create() {
        return create(STEADY);
    }

    /** A node that was unreachable gets no leader for the duration {@code steady}. */
    static Behavior<Command> create(Duration steady) {
        return Behaviors.supervise(
                        Actors.<Command>withTimers(
                                (context, timers) -> new BalanceActor(context, timers, steady)))
                .onFailure(SupervisorStrategy.resume());
    }

    private BalanceActor(
            ActorContext<Command> context, TimerScheduler<Command> timers, Duration steady) {
        super(context);
        context.setLoggerName(BalanceActor.class);
        this.timers = timers;
        this.steady = steady;
        GroupNodes.subscribeToChanges(context, new Changed());
        // This adapter is registered later, so it overrides the one above for its event type.
        context.messageAdapter(ReachableMember.class, event -> new Resumed(event.member()));
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessage(Started.class, this::onStarted)
                .onMessage(Changed.class, m -> startChecking())
                .onMessage(Resumed.class, this::onResumed)
                .onMessage(Steady.class, this::onSteady)
                .onMessage(Check.class, m -> onCheck())
                .build();
    }

    private Behavior<Command> onStarted(Started m) {
        groups.put(m.shared().group(), m);
        return startChecking();
    }

    private Behavior<Command> onResumed(Resumed m) {
        Optional<ReplicaId> replica = Roles.replicaOf(m.member().getRoles());
        if (replica.isEmpty()) return this;
        unsteady.add(replica.get());
        timers.startSingleTimer(new Steady(replica.get()), steady);
        return this;
    }

    private Behavior<Command> onSteady(Steady m) {
        unsteady.remove(m.replica());
        return startChecking();
    }

    private Behavior<Command> startChecking() {
        checks = 0;
        if (groups.size() > 1) timers.startSingleTimer(new Check(), CHECK_INTERVAL);
        return this;
    }

    private Behavior<Command> onCheck() {
        checks++;
        SortedMap<String, ReplicaId> leaders = new TreeMap<>();
        groups.forEach((name, group) -> leader(group).ifPresent(at -> leaders.put(name, at)));
        boolean allLead = leaders.size() == groups.size();
        GroupContext any = groups.get(groups.firstKey()).shared();
        Set<ReplicaId> nodes = targets(any);
        if (allLead) {
            Balance.next(any.replica(), leaders, nodes, lastMoved).ifPresent(this::transfer);
        }
        // While another node has the most leaders, this node may be the next to transfer one.
        boolean settled = allLead && Balance.isEven(leaders, nodes);
        if (!settled) {
            timers.startSingleTimer(
                    new Check(), checks < FAST_CHECKS_MAX ? CHECK_INTERVAL : SLOW_CHECK_INTERVAL);
        }
        return this;
    }

    /** The nodes that can take the leader of every group: groups may have different voters. */
    private Set<ReplicaId> targets(GroupContext any) {
        Set<ReplicaId> nodes =
                new TreeSet<>(GroupNodes.of(getContext().getSystem(), any).successors());
        groups.values().forEach(group -> nodes.retainAll(group.shared().members().voters()));
        nodes.removeAll(unsteady);
        return nodes;
    }

    /** Empty while no leader is serving, as far as this node knows. */
    private static Optional<ReplicaId> leader(Started group) {
        PublishedState published = group.shared().published();
        if (!(published.serving() instanceof ServingState.Serving)) return Optional.empty();
        return published.replica().flatMap(v -> v.volatileState().leader()).map(LeaderId::replica);
    }

    private void transfer(Balance.Move move) {
        lastMoved = move.group();
        getContext()
                .getLog()
                .debug("transferring leadership of group {} to {}", move.group(), move.to());
        groups.get(move.group())
                .leadership()
                .tell(
                        new YieldLeadership(
                                Cluster.get(getContext().getSystem()).selfMember().uniqueAddress(),
                                move.to()));
    }
}
