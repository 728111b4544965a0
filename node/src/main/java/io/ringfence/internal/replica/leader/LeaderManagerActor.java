package io.ringfence.internal.replica.leader;

import static java.util.stream.Collectors.joining;

import akka.Done;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.PostStop;
import akka.actor.typed.PreRestart;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.Terminated;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import akka.cluster.Member;
import akka.cluster.typed.Cluster;
import io.ringfence.api.internal.client.Actors;
import io.ringfence.api.internal.client.DeathWatch;
import io.ringfence.internal.replica.context.GroupContext;
import io.ringfence.internal.replica.context.PublishedState;
import io.ringfence.internal.replica.context.RuleLog;
import io.ringfence.internal.replica.message.GroupActorMessage;
import io.ringfence.internal.replica.message.LeaderManagerMessage;
import io.ringfence.internal.replica.message.LeaderManagerMessage.LeaderDiscovered;
import io.ringfence.internal.replica.message.LeaderManagerMessage.Leave;
import io.ringfence.internal.replica.message.LeaderManagerMessage.NoSuccessorFound;
import io.ringfence.internal.replica.message.LeaderManagerMessage.NodeJoined;
import io.ringfence.internal.replica.message.LeaderManagerMessage.NodeLost;
import io.ringfence.internal.replica.message.LeaderManagerMessage.ReplicaUnhealthy;
import io.ringfence.internal.replica.message.LeaderManagerMessage.Serves;
import io.ringfence.internal.replica.message.LeaderManagerMessage.TakeOver;
import io.ringfence.internal.replica.message.LeaderManagerMessage.Transfer;
import io.ringfence.internal.replica.message.LeaderManagerMessage.YieldLeadership;
import io.ringfence.internal.replica.message.LeaderMessage;
import io.ringfence.internal.replica.message.ReplicaMessage;
import io.ringfence.internal.replica.peers.GroupNodes;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.leader.Candidates;
import io.ringfence.protocol.internal.leader.ManagerAction;
import io.ringfence.protocol.internal.leader.ManagerMessage;
import io.ringfence.protocol.internal.leader.ManagerRules;
import io.ringfence.protocol.internal.leader.ManagerState;
import io.ringfence.protocol.internal.leader.ManagerView;
import io.ringfence.protocol.internal.message.Local;
import io.ringfence.protocol.internal.message.MembershipMessage.LeaderNodeLost;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Starts and stops the group's leader on this node. It executes the decisions of {@link
 * ManagerRules}, and runs on every node. It resembles Akka's singleton manager, but the votes of
 * the replicas, not the cluster membership, decide which leader serves.
 */
public final class LeaderManagerActor extends AbstractBehavior<LeaderManagerMessage> {
    private record Check() implements LeaderManagerMessage {}

    private record RemoteLeaderStopped(ActorRef<?> leader) implements LeaderManagerMessage {}

    private final GroupContext shared;
    private final ActorRef<ReplicaMessage> replica;
    private final ActorRef<GroupActorMessage> group;
    private final TimerScheduler<LeaderManagerMessage> timers;
    private final DeathWatch remoteLeaders;
    private final ManagerRules rules;
    private final Transfers transfers;
    private final List<CompletableFuture<Done>> leaveRequests = new ArrayList<>();
    private ManagerState state = ManagerState.INITIAL;

    /** The leader that the replica follows, or followed last. */
    private Optional<ActorRef<LeaderMessage>> lastLeader = Optional.empty();

    private Optional<ActorRef<LeaderMessage>> localLeader = Optional.empty();

    /** Permanent failures of the leader are reported to {@code group}. */
    public static Behavior<LeaderManagerMessage> create(
            GroupContext shared,
            ActorRef<ReplicaMessage> replica,
            ActorRef<GroupActorMessage> group) {
        return Behaviors.supervise(
                        Actors.<LeaderManagerMessage>withTimers(
                                (context, timers) ->
                                        new LeaderManagerActor(
                                                context, timers, shared, replica, group)))
                .onFailure(SupervisorStrategy.restart());
    }

    private LeaderManagerActor(
            ActorContext<LeaderManagerMessage> context,
            TimerScheduler<LeaderManagerMessage> timers,
            GroupContext shared,
            ActorRef<ReplicaMessage> replica,
            ActorRef<GroupActorMessage> group) {
        super(context);
        context.setLoggerName(LeaderManagerActor.class);
        this.shared = shared;
        this.replica = replica;
        this.group = group;
        this.timers = timers;
        this.remoteLeaders = DeathWatch.of(context, RemoteLeaderStopped::new);
        this.rules =
                new ManagerRules(
                        shared.replica(),
                        shared.settings().election(),
                        shared.settings().tick().toMillis(),
                        shared.settings().reader());
        this.transfers = new Transfers(shared, context.getSystem());
        context.getSelf().tell(new Check());
    }

    @Override
    public Receive<LeaderManagerMessage> createReceive() {
        return newReceiveBuilder()
                .onMessage(Check.class, m -> decide(new ManagerMessage.Check()))
                .onMessage(LeaderDiscovered.class, this::onLeaderDiscovered)
                .onMessage(NodeLost.class, this::onNodeLost)
                .onMessage(NodeJoined.class, m -> onNodeJoined())
                .onMessage(TakeOver.class, this::onTakeOver)
                .onMessage(Transfer.class, this::onTransfer)
                .onMessage(YieldLeadership.class, this::onYield)
                .onMessage(Serves.class, this::onServes)
                .onMessage(NoSuccessorFound.class, this::onStays)
                .onMessage(
                        ReplicaUnhealthy.class, m -> decide(new ManagerMessage.ReplicaUnhealthy()))
                .onMessage(Leave.class, this::onLeave)
                .onMessage(RemoteLeaderStopped.class, m -> onRemoteLeaderStopped(m.leader()))
                .onSignal(Terminated.class, m -> onLocalLeaderStopped())
                .onSignal(PreRestart.class, m -> cleanUp("the leadership transfer was interrupted"))
                .onSignal(PostStop.class, m -> cleanUp("the node of the target stops"))
                .build();
    }

    private Behavior<LeaderManagerMessage> decide(ManagerMessage message) {
        ManagerView view = view();
        ManagerRules.ManagerDecision decision = rules.on(state, view, message);
        state = decision.state();
        decision.actions().forEach(action -> perform(action, view));
        return this;
    }

    private ManagerView view() {
        Local.Tick now = shared.clock().tick();
        GroupNodes groupNodes = GroupNodes.of(getContext().getSystem(), shared);
        return new ManagerView(
                now.nowMillis(),
                now.chance(),
                shared.published().replica().map(this::replicaView),
                shared.members().voters(),
                groupNodes.replicas(),
                groupNodes.successors(),
                isMember());
    }

    private ManagerView.Replica replicaView(PublishedState.View view) {
        Candidates candidates = shared.published().candidates();
        return new ManagerView.Replica(view.state(), view.volatileState(), candidates);
    }

    private void perform(ManagerAction action, ManagerView view) {
        if (action instanceof ManagerAction.StartLeader a) {
            start(a);
        } else if (action instanceof ManagerAction.StopLeader) {
            localLeader.orElseThrow().tell(new LeaderMessage.Stop());
        } else if (action instanceof ManagerAction.ReportLost a) {
            replica.tell(new ReplicaMessage.Tell(new LeaderNodeLost(a.replica())));
        } else if (action instanceof ManagerAction.CheckIn a) {
            checkIn(Duration.ofMillis(a.delayMillis()), view);
        } else {
            throw new AssertionError("no way to do " + action);
        }
    }

    /** Each check also drives the transfers to this node, which need one every tick. */
    private void checkIn(Duration delay, ManagerView view) {
        Optional<ReplicaId> leader = state.liveRemoteLeader().filter(any -> rules.mayLead(view));
        transfers.onCheck(shared.published().fence(), leader);
        timers.startSingleTimer(new Check(), transfers.isBusy() ? shared.settings().tick() : delay);
    }

    private boolean isRecovering() {
        return shared.published()
                .replica()
                .filter(view -> view.state().standing().isRecovering())
                .isPresent();
    }

    private boolean isMember() {
        Cluster cluster = Cluster.get(getContext().getSystem());
        Member self = cluster.selfMember();
        for (Member member : cluster.state().getMembers()) {
            if (member.uniqueAddress().equals(self.uniqueAddress())) return true;
        }
        return false;
    }

    private void start(ManagerAction.StartLeader a) {
        FailoverTimeline timeline =
                FailoverTimeline.startingNow(shared, a.loss().map(LeaderManagerActor::loss));
        ActorRef<LeaderMessage> started =
                getContext()
                        .spawn(
                                LeaderActor.create(
                                        shared,
                                        new LeaderActor.Siblings(
                                                replica, group, getContext().getSelf()),
                                        timeline,
                                        a.resigned()),
                                "leader",
                                DispatcherSelector.sameAsParent());
        getContext().watch(started);
        localLeader = Optional.of(started);
    }

    private static FailoverTimeline.Loss loss(ManagerState.Loss loss) {
        return new FailoverTimeline.Loss(loss.replica().name(), loss.detectedAtMillis());
    }

    private Behavior<LeaderManagerMessage> onLeaderDiscovered(LeaderDiscovered m) {
        Optional<ActorRef<LeaderMessage>> before = lastLeader;
        lastLeader = Optional.of(m.leader());
        boolean local = localLeader.equals(lastLeader);
        if (!local && !before.equals(lastLeader)) {
            before.ifPresent(remoteLeaders::unwatch);
            remoteLeaders.watch(m.leader());
        }
        boolean outdated = shared.published().isLeaderAheadOf(m.term());
        return decide(new ManagerMessage.LeaderDiscovered(m.id(), local, outdated));
    }

    /** The nodes of a partition also change without an event of the cluster. */
    private Behavior<LeaderManagerMessage> onNodeJoined() {
        localLeader.ifPresent(own -> own.tell(new LeaderMessage.MembershipChanged()));
        return decide(new ManagerMessage.NodeJoined());
    }

    private Behavior<LeaderManagerMessage> onNodeLost(NodeLost m) {
        localLeader.ifPresent(own -> own.tell(new LeaderMessage.MembershipChanged()));
        return decide(new ManagerMessage.NodeLost(m.replica()));
    }

    private Behavior<LeaderManagerMessage> onRemoteLeaderStopped(ActorRef<?> other) {
        if (lastLeader.filter(other::equals).isEmpty() || localLeader.equals(lastLeader)) {
            return this;
        }
        return decide(new ManagerMessage.RemoteLeaderStopped());
    }

    private Behavior<LeaderManagerMessage> onLocalLeaderStopped() {
        localLeader = Optional.empty();
        completeLeaveRequests();
        return decide(new ManagerMessage.LocalLeaderStopped());
    }

    private Behavior<LeaderManagerMessage> onTakeOver(TakeOver m) {
        boolean free = localLeader.isEmpty();
        shared.published().handOvers().add(m.from().replica());
        decide(new ManagerMessage.TakeOver(m.from()));
        String what = free && localLeader.isPresent() ? "takes over" : "cannot take over now";
        getContext().getLog().info("{} {} from {}", shared.replica(), what, m.from());
        return this;
    }

    private Behavior<LeaderManagerMessage> onTransfer(Transfer m) {
        Set<ReplicaId> voters = shared.members().voters();
        if (!voters.contains(m.to())) {
            String names = voters.stream().map(ReplicaId::name).sorted().collect(joining(", "));
            Transfers.reject(m, m.to() + " is not a voter; voters are " + names);
        } else if (!m.to().equals(shared.replica())) {
            transfers.forward(m);
        } else if (isRecovering()) {
            Transfers.reject(m, m.to() + ": it is recovering, without a vote");
        } else {
            shared.published().handOvers().add(m.to());
            transfers.add(m);
            return decide(new ManagerMessage.Check());
        }
        return this;
    }

    private Behavior<LeaderManagerMessage> onYield(YieldLeadership m) {
        localLeader.ifPresent(own -> own.tell(new LeaderMessage.Move(Optional.of(m.successor()))));
        return this;
    }

    private Behavior<LeaderManagerMessage> onServes(Serves m) {
        transfers.done(m.fence());
        return this;
    }

    private Behavior<LeaderManagerMessage> onStays(NoSuccessorFound m) {
        String format = "the leader of group {} stays at {}: {}";
        RuleLog.step(
                getContext().getLog(),
                shared,
                format,
                shared.group(),
                shared.replica(),
                m.reason());
        completeLeaveRequests();
        return this;
    }

    private Behavior<LeaderManagerMessage> onLeave(Leave m) {
        decide(new ManagerMessage.Leave());
        if (localLeader.isEmpty()) {
            m.done().complete(Done.getInstance());
            return this;
        }
        leaveRequests.add(m.done());
        localLeader
                .get()
                .tell(
                        m.forced()
                                ? new LeaderMessage.Stop()
                                : new LeaderMessage.Move(Optional.empty()));
        return this;
    }

    private Behavior<LeaderManagerMessage> cleanUp(String reason) {
        transfers.giveUp(reason);
        completeLeaveRequests();
        return this;
    }

    private void completeLeaveRequests() {
        leaveRequests.forEach(waiting -> waiting.complete(Done.getInstance()));
        leaveRequests.clear();
    }
}
