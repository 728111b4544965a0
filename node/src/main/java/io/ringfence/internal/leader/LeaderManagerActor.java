package io.ringfence.internal.leader;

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
import com.typesafe.config.Config;
import io.ringfence.api.internal.client.DeathWatch;
import io.ringfence.internal.config.ElectionTimes;
import io.ringfence.internal.config.Rosters;
import io.ringfence.internal.context.GroupContext;
import io.ringfence.internal.context.PublishedState;
import io.ringfence.internal.membership.GroupNodes;
import io.ringfence.internal.message.GroupActorMessage;
import io.ringfence.internal.message.LeaderMessage;
import io.ringfence.internal.message.LeadershipTransferMessage;
import io.ringfence.internal.message.LeadershipTransferMessage.LeaderDiscovered;
import io.ringfence.internal.message.LeadershipTransferMessage.Leave;
import io.ringfence.internal.message.LeadershipTransferMessage.NoSuccessorFound;
import io.ringfence.internal.message.LeadershipTransferMessage.NodeJoined;
import io.ringfence.internal.message.LeadershipTransferMessage.NodeLost;
import io.ringfence.internal.message.LeadershipTransferMessage.ReplicaUnhealthy;
import io.ringfence.internal.message.LeadershipTransferMessage.Serves;
import io.ringfence.internal.message.LeadershipTransferMessage.TakeOver;
import io.ringfence.internal.message.LeadershipTransferMessage.Transfer;
import io.ringfence.internal.message.LeadershipTransferMessage.YieldLeadership;
import io.ringfence.internal.message.ReplicaMessage;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.LeaderId;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.leader.Candidacy;
import io.ringfence.protocol.log.Log;
import io.ringfence.protocol.message.Local;
import io.ringfence.protocol.message.MembershipMessage.LeaderNodeLost;
import io.ringfence.protocol.replica.VolatileState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * Starts the group's leader on this node when the node's staggered election timeout expires ({@link
 * Candidacy}), or when another leader hands over. Runs on every node. It resembles Akka's singleton
 * manager, but the votes of the replicas, not the cluster membership, decide which leader serves.
 */
public final class LeaderManagerActor extends AbstractBehavior<LeadershipTransferMessage> {
    private record Check() implements LeadershipTransferMessage {}

    private record RemoteLeaderStopped(ActorRef<?> leader) implements LeadershipTransferMessage {}

    /** What this node knows about the last leader that its replica followed. */
    private enum LeaderStatus {
        /** Only the silence timeout can tell that it is gone. Also the initial status. */
        PRESUMED_ALIVE,
        /** Its node was reported lost, or it ran on this node and has stopped. */
        LOST,
        /** Death watch reported that it stopped. Other replicas may still consider it alive. */
        STOPPED,
        /** It stopped, and a candidate on this node has since yielded to a rival. */
        REPLACED;

        /** Whether an election is needed without waiting for the silence timeout. */
        boolean isLost() {
            return this == LOST || this == STOPPED;
        }

        boolean hasStopped() {
            return this == STOPPED || this == REPLACED;
        }

        LeaderStatus afterLoss() {
            return hasStopped() ? STOPPED : LOST;
        }

        /** The rival may be the last leader itself, if the report of its loss was wrong. */
        LeaderStatus afterYielding() {
            return hasStopped() ? REPLACED : PRESUMED_ALIVE;
        }
    }

    /** The number of checks per silence timeout. */
    private static final int CHECKS_PER_SILENCE = 4;

    private final GroupContext shared;
    private final ActorRef<ReplicaMessage> replica;
    private final ActorRef<GroupActorMessage> group;
    private final TimerScheduler<LeadershipTransferMessage> timers;
    private final DeathWatch remoteLeaders;
    private final Candidacy.Times times;
    private final boolean readOnly;
    private final Transfers transfers;
    private final List<CompletableFuture<Done>> leaveRequests = new ArrayList<>();
    private Optional<Candidacy> candidacy = Optional.empty();

    /** The leader that the replica follows, or followed last. */
    private Optional<LeaderDiscovered> lastLeader = Optional.empty();

    private LeaderStatus lastLeaderStatus = LeaderStatus.PRESUMED_ALIVE;

    /** The last contact with a leader. Kept here because a restarted replica forgets it. */
    private long lastContactMillis;

    private Optional<FailoverTimeline.Loss> loss = Optional.empty();
    private Optional<ActorRef<LeaderMessage>> localLeader = Optional.empty();

    /** Whether the last leader started here stepped down because its replica is unhealthy. */
    private boolean replicaUnhealthy;

    /** The replica's last entry at that time. A later write shows that it is healthy again. */
    private EntryId unhealthyAtEntry = EntryId.ZERO;

    /** Once set, this node starts no more leaders. */
    private boolean nodeLeaving;

    /** Permanent failures of the leader are reported to {@code group}. */
    public static Behavior<LeadershipTransferMessage> create(
            GroupContext shared,
            ActorRef<ReplicaMessage> replica,
            ActorRef<GroupActorMessage> group) {
        return Behaviors.supervise(
                        Behaviors.<LeadershipTransferMessage>setup(
                                context ->
                                        Behaviors.withTimers(
                                                timers ->
                                                        new LeaderManagerActor(
                                                                context, timers, shared, replica,
                                                                group))))
                .onFailure(SupervisorStrategy.restart());
    }

    private LeaderManagerActor(
            ActorContext<LeadershipTransferMessage> context,
            TimerScheduler<LeadershipTransferMessage> timers,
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
        Config config = context.getSystem().settings().config();
        this.readOnly = Rosters.isReader(config);
        this.times = ElectionTimes.of(config);
        this.transfers = new Transfers(shared, context.getSystem());
        context.getSelf().tell(new Check());
    }

    @Override
    public Receive<LeadershipTransferMessage> createReceive() {
        return newReceiveBuilder()
                .onMessage(Check.class, m -> onCheck())
                .onMessage(LeaderDiscovered.class, this::onLeaderDiscovered)
                .onMessage(NodeLost.class, this::onNodeLost)
                .onMessage(NodeJoined.class, m -> onJoined())
                .onMessage(TakeOver.class, this::onTakeOver)
                .onMessage(Transfer.class, this::onTransfer)
                .onMessage(YieldLeadership.class, this::onYield)
                .onMessage(Serves.class, this::onServes)
                .onMessage(NoSuccessorFound.class, this::onStays)
                .onMessage(ReplicaUnhealthy.class, m -> onUnfit())
                .onMessage(Leave.class, this::onLeave)
                .onMessage(RemoteLeaderStopped.class, m -> onRemoteLeaderStopped(m.leader()))
                .onSignal(Terminated.class, m -> onLocalLeaderStopped())
                .onSignal(PreRestart.class, m -> cleanUp("the leadership transfer was interrupted"))
                .onSignal(PostStop.class, m -> cleanUp("the node of the target stops"))
                .build();
    }

    /** Checks every tick during an election or a transfer, and less often otherwise. */
    private Behavior<LeadershipTransferMessage> onCheck() {
        transfers.onCheck(localFence(), mayLead() ? liveRemoteLeader() : Optional.empty());
        // Late messages from the lost leader would otherwise count as heartbeats.
        if (lastLeaderStatus.isLost()) {
            reportLeaderLost(lastLeader.orElseThrow().id().replica());
        }
        Optional<Candidacy.Observation> observation = observe();
        if (localLeader.isEmpty() && !nodeLeaving && observation.isPresent()) {
            startIfDue(observation.get());
        }
        boolean idle =
                localLeader.isPresent()
                        ? !lastLeaderStatus.isLost()
                        : candidacy.filter(c -> c.missingSinceMillis().isEmpty()).isPresent();
        boolean slow = (idle || !mayLead()) && !transfers.isBusy();
        timers.startSingleTimer(new Check(), slow ? idleCheckDelay() : shared.settings().tick());
        return this;
    }

    /** Short enough to detect a pause of this process, and never past the silence timeout. */
    private Duration idleCheckDelay() {
        long left = lastContactMillis + times.silence() - shared.timers().nowMillis();
        long pause = times.silence() / CHECKS_PER_SILENCE;
        // A node that is starting may be able to lead at any moment.
        boolean starting = shared.published().replica().isEmpty() || !isMember();
        if (starting) pause = Math.min(pause, times.turn());
        return Duration.ofMillis(left > 0 ? Math.min(left, pause) : pause);
    }

    private void startIfDue(Candidacy.Observation observation) {
        Candidacy now =
                candidacy.orElseGet(() -> Candidacy.initial(times, observation)).on(observation);
        if (now.unfit() && hasWritten()) now = now.wrote();
        candidacy = Optional.of(now);
        if (now.isDue(observation) && mayLead()) {
            boolean stopped = lastLeaderStatus.hasStopped();
            start(stopped ? lastLeader.map(LeaderDiscovered::id) : Optional.empty());
        }
    }

    /** Only entries count: a disk may have room for a snapshot, but not for the log. */
    private boolean hasWritten() {
        Log log = shared.published().replica().orElseThrow().state().log();
        return log.size() > 0 && !log.lastId().equals(unhealthyAtEntry);
    }

    private void reportLeaderLost(ReplicaId lost) {
        replica.tell(new ReplicaMessage.Tell(new LeaderNodeLost(lost)));
    }

    /** Empty until the replica has replayed its journal. */
    private Optional<Candidacy.Observation> observe() {
        return shared.published().replica().map(this::observe);
    }

    private Candidacy.Observation observe(PublishedState.View view) {
        Local.Tick now = shared.timers().tick();
        VolatileState volatileState = view.volatileState();
        boolean knowsLiveLeader =
                (lastLeader.isPresent() || volatileState.leader().isPresent())
                        && !lastLeaderStatus.isLost();
        lastContactMillis = Math.max(lastContactMillis, volatileState.heardAtMillis());
        boolean founded = view.state().founding().isPresent();
        GroupNodes groupNodes = GroupNodes.of(getContext().getSystem(), shared);
        // Nodes of earlier releases take no part in the staggered timeouts.
        Set<ReplicaId> unavailable = new TreeSet<>(shared.members().voters());
        unavailable.removeAll(groupNodes.successors());
        return new Candidacy.Observation(
                now.nowMillis(),
                now.chance(),
                knowsLiveLeader ? OptionalLong.of(lastContactMillis) : OptionalLong.empty(),
                shared.published()
                        .candidates()
                        .awaitedUntilMillis(shared.replica(), groupNodes.replicas()),
                Candidacy.before(
                        shared.replica(),
                        shared.members().voters(),
                        unavailable,
                        lastLeader.map(known -> known.id().replica()),
                        founded),
                founded);
    }

    /** Only a voter that is not recovering may lead, and only once its node is a member. */
    private boolean mayLead() {
        if (readOnly || !shared.members().voters().contains(shared.replica())) return false;
        return shared.published().replica().isPresent() && !isRecovering() && isMember();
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

    private void start(Optional<LeaderId> resigned) {
        FailoverTimeline timeline = FailoverTimeline.startingNow(shared, loss);
        loss = Optional.empty();
        replicaUnhealthy = false;
        ActorRef<LeaderMessage> started =
                getContext()
                        .spawn(
                                LeaderActor.create(
                                        shared,
                                        new LeaderActor.Siblings(
                                                replica, group, getContext().getSelf()),
                                        timeline,
                                        resigned),
                                "leader",
                                DispatcherSelector.sameAsParent());
        getContext().watch(started);
        localLeader = Optional.of(started);
    }

    private Behavior<LeadershipTransferMessage> onLeaderDiscovered(LeaderDiscovered m) {
        Optional<ActorRef<LeaderMessage>> before = lastLeader.map(LeaderDiscovered::leader);
        lastLeader = Optional.of(m);
        lastLeaderStatus = LeaderStatus.PRESUMED_ALIVE;
        lastContactMillis = shared.timers().nowMillis();
        loss = Optional.empty();
        if (localLeader.equals(Optional.of(m.leader()))) return this;
        if (!before.equals(Optional.of(m.leader()))) {
            before.ifPresent(remoteLeaders::unwatch);
            remoteLeaders.watch(m.leader());
        }
        // A candidate on this node may be about to replace that leader.
        boolean ahead = shared.published().isLeaderAheadOf(m.term());
        if (!ahead) localLeader.ifPresent(own -> own.tell(new LeaderMessage.Stop()));
        return this;
    }

    private Behavior<LeadershipTransferMessage> onNodeLost(NodeLost m) {
        localLeader.ifPresent(own -> own.tell(new LeaderMessage.MembershipChanged()));
        reportLeaderLost(m.replica());
        boolean led =
                lastLeader.filter(known -> known.id().replica().equals(m.replica())).isPresent();
        if (!led || localLeader.isPresent()) return this;
        long now = shared.timers().nowMillis();
        if (!lastLeaderStatus.isLost()) {
            loss = Optional.of(new FailoverTimeline.Loss(m.replica().name(), now));
        }
        lastLeaderStatus = lastLeaderStatus.afterLoss();
        candidacy = candidacy.map(c -> c.lost(now));
        return onCheck();
    }

    private Behavior<LeadershipTransferMessage> onJoined() {
        candidacy = candidacy.map(Candidacy::joined);
        return this;
    }

    private Behavior<LeadershipTransferMessage> onRemoteLeaderStopped(ActorRef<?> other) {
        Optional<LeaderDiscovered> stopped =
                lastLeader.filter(known -> known.leader().equals(other));
        if (stopped.isEmpty() || localLeader.filter(other::equals).isPresent()) return this;
        lastLeaderStatus = LeaderStatus.STOPPED;
        reportLeaderLost(stopped.get().id().replica());
        long now = shared.timers().nowMillis();
        boolean hasSuccessor = namesSuccessor(stopped.get());
        candidacy = candidacy.map(c -> hasSuccessor ? c.stopped(now) : c.lost(now));
        return onCheck();
    }

    /** Earlier releases run their leader in a singleton, and name no successor. */
    private static boolean namesSuccessor(LeaderDiscovered stopped) {
        return stopped.leader().path().parent().name().equals(GroupNodes.SUCCESSION);
    }

    private Behavior<LeadershipTransferMessage> onLocalLeaderStopped() {
        // The last messages of this node's own leader must not count as heartbeats either. A
        // candidate that stopped although its replica is healthy has yielded to a rival.
        boolean own =
                lastLeader
                        .filter(known -> localLeader.equals(Optional.of(known.leader())))
                        .isPresent();
        if (own) lastLeaderStatus = lastLeaderStatus.afterLoss();
        else if (!replicaUnhealthy) lastLeaderStatus = lastLeaderStatus.afterYielding();
        localLeader = Optional.empty();
        Optional<Candidacy.Observation> observation = observe();
        if (observation.isPresent()) {
            Candidacy before =
                    candidacy.orElseGet(() -> Candidacy.initial(times, observation.get()));
            candidacy =
                    Optional.of(
                            replicaUnhealthy
                                    ? before.endedUnfit(observation.get())
                                    : before.attemptFailed(observation.get()));
            if (own && !replicaUnhealthy) {
                candidacy = candidacy.map(c -> c.resigned(observation.get()));
            }
        }
        completeLeaveRequests();
        return onCheck();
    }

    private Behavior<LeadershipTransferMessage> onUnfit() {
        replicaUnhealthy = true;
        unhealthyAtEntry =
                shared.published()
                        .replica()
                        .map(view -> view.state().log().lastId())
                        .orElse(EntryId.ZERO);
        return this;
    }

    private Behavior<LeadershipTransferMessage> onTakeOver(TakeOver m) {
        boolean accepted = localLeader.isEmpty() && !nodeLeaving && mayLead();
        getContext()
                .getLog()
                .info(
                        "{} {} from {}",
                        shared.replica(),
                        accepted ? "takes over" : "cannot take over now",
                        m.from());
        if (!accepted) return this;
        reportLeaderLost(m.from().replica());
        start(Optional.of(m.from()));
        return this;
    }

    private Behavior<LeadershipTransferMessage> onTransfer(Transfer m) {
        Set<ReplicaId> voters = shared.members().voters();
        if (!voters.contains(m.to())) {
            String names = voters.stream().map(ReplicaId::name).sorted().collect(joining(", "));
            Transfers.reject(m, m.to() + " is not a voter; voters are " + names);
        } else if (!m.to().equals(shared.replica())) {
            transfers.forward(m);
        } else if (isRecovering()) {
            Transfers.reject(m, m.to() + ": it is recovering, without a vote");
        } else {
            transfers.add(m);
            return onCheck();
        }
        return this;
    }

    private Optional<EntryId> localFence() {
        return shared.published().fence();
    }

    private Optional<ReplicaId> liveRemoteLeader() {
        return localLeader.isPresent() || lastLeaderStatus.isLost()
                ? Optional.empty()
                : lastLeader.map(known -> known.id().replica());
    }

    private Behavior<LeadershipTransferMessage> onYield(YieldLeadership m) {
        localLeader.ifPresent(own -> own.tell(new LeaderMessage.Move(Optional.of(m.successor()))));
        return this;
    }

    private Behavior<LeadershipTransferMessage> onServes(Serves m) {
        transfers.done(m.fence());
        return this;
    }

    private Behavior<LeadershipTransferMessage> onStays(NoSuccessorFound m) {
        getContext().getLog().info("the leader stays at {}: {}", shared.replica(), m.reason());
        completeLeaveRequests();
        return this;
    }

    private Behavior<LeadershipTransferMessage> onLeave(Leave m) {
        nodeLeaving = true;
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

    private Behavior<LeadershipTransferMessage> cleanUp(String reason) {
        transfers.giveUp(reason);
        completeLeaveRequests();
        return this;
    }

    private void completeLeaveRequests() {
        leaveRequests.forEach(waiting -> waiting.complete(Done.getInstance()));
        leaveRequests.clear();
    }
}
