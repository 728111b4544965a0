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
import io.ringfence.internal.message.LeadershipTransferMessage.LeaderHeard;
import io.ringfence.internal.message.LeadershipTransferMessage.Leave;
import io.ringfence.internal.message.LeadershipTransferMessage.NodeJoined;
import io.ringfence.internal.message.LeadershipTransferMessage.NodeLost;
import io.ringfence.internal.message.LeadershipTransferMessage.Serves;
import io.ringfence.internal.message.LeadershipTransferMessage.Stays;
import io.ringfence.internal.message.LeadershipTransferMessage.TakeOver;
import io.ringfence.internal.message.LeadershipTransferMessage.Transfer;
import io.ringfence.internal.message.LeadershipTransferMessage.Unfit;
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
    private record Look() implements LeadershipTransferMessage {}

    private record Ended(ActorRef<?> leader) implements LeadershipTransferMessage {}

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
    private static final int LOOKS = 4;

    private final GroupContext shared;
    private final ActorRef<ReplicaMessage> replica;
    private final ActorRef<GroupActorMessage> group;
    private final TimerScheduler<LeadershipTransferMessage> timers;
    private final DeathWatch others;
    private final Candidacy.Times times;
    private final boolean reader;
    private final Transfers transfers;
    private final List<CompletableFuture<Done>> leaving = new ArrayList<>();
    private Optional<Candidacy> candidacy = Optional.empty();

    /** The leader that the replica follows, or followed last. */
    private Optional<LeaderHeard> heard = Optional.empty();

    private LeaderStatus lastLeaderStatus = LeaderStatus.PRESUMED_ALIVE;

    /** The last contact with a leader. Kept here because a restarted replica forgets it. */
    private long heardAtMillis;

    private Optional<FailoverTimeline.Loss> loss = Optional.empty();
    private Optional<ActorRef<LeaderMessage>> leader = Optional.empty();

    /** Whether the last leader started here stepped down because its replica is unhealthy. */
    private boolean unfit;

    /** The replica's last entry at that time. A later write shows that it is healthy again. */
    private EntryId unfitSince = EntryId.ZERO;

    /** Once set, this node starts no more leaders. */
    private boolean leaves;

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
        this.others = DeathWatch.of(context, Ended::new);
        Config config = context.getSystem().settings().config();
        this.reader = Rosters.isReader(config);
        this.times = ElectionTimes.of(config);
        this.transfers = new Transfers(shared, context.getSystem());
        context.getSelf().tell(new Look());
    }

    @Override
    public Receive<LeadershipTransferMessage> createReceive() {
        return newReceiveBuilder()
                .onMessage(Look.class, m -> onCheck())
                .onMessage(LeaderHeard.class, this::onHeard)
                .onMessage(NodeLost.class, this::onNodeLost)
                .onMessage(NodeJoined.class, m -> onJoined())
                .onMessage(TakeOver.class, this::onTakeOver)
                .onMessage(Transfer.class, this::onTransfer)
                .onMessage(YieldLeadership.class, this::onYield)
                .onMessage(Serves.class, this::onServes)
                .onMessage(Stays.class, this::onStays)
                .onMessage(Unfit.class, m -> onUnfit())
                .onMessage(Leave.class, this::onLeave)
                .onMessage(Ended.class, m -> onOtherEnded(m.leader()))
                .onSignal(Terminated.class, m -> onLeaderEnded())
                .onSignal(PreRestart.class, m -> onEnd("the leadership transfer was interrupted"))
                .onSignal(PostStop.class, m -> onEnd("the node of the target stops"))
                .build();
    }

    /** Checks every tick during an election or a transfer, and less often otherwise. */
    private Behavior<LeadershipTransferMessage> onCheck() {
        transfers.onTime(published(), mayLead() ? heardElsewhere() : Optional.empty());
        // Late messages from the lost leader would otherwise count as heartbeats.
        if (lastLeaderStatus.isLost()) {
            tellReplica(heard.orElseThrow().id().replica());
        }
        Optional<Candidacy.Sight> sight = sight();
        if (leader.isEmpty() && !leaves && sight.isPresent()) look(sight.get());
        boolean calm =
                leader.isPresent()
                        ? !lastLeaderStatus.isLost()
                        : candidacy.filter(c -> c.missingSinceMillis().isEmpty()).isPresent();
        boolean slow = (calm || !mayLead()) && !transfers.isBusy();
        timers.startSingleTimer(new Look(), slow ? untilSilence() : shared.settings().tick());
        return this;
    }

    /** Short enough to detect a pause of this process, and never past the silence timeout. */
    private Duration untilSilence() {
        long left = heardAtMillis + times.silence() - shared.timers().nowMillis();
        long pause = times.silence() / LOOKS;
        // A node that is starting may be able to lead at any moment.
        boolean starting = shared.published().replica().isEmpty() || !isMember();
        if (starting) pause = Math.min(pause, times.turn());
        return Duration.ofMillis(left > 0 ? Math.min(left, pause) : pause);
    }

    private void look(Candidacy.Sight sight) {
        Candidacy now = candidacy.orElseGet(() -> Candidacy.begin(times, sight)).on(sight);
        if (now.unfit() && hasWritten()) now = now.wrote();
        candidacy = Optional.of(now);
        if (now.isDue(sight) && mayLead()) {
            boolean stopped = lastLeaderStatus.hasStopped();
            start(stopped ? heard.map(LeaderHeard::id) : Optional.empty());
        }
    }

    /** Only entries count: a disk may have room for a snapshot, but not for the log. */
    private boolean hasWritten() {
        Log log = shared.published().replica().orElseThrow().state().log();
        return log.size() > 0 && !log.lastId().equals(unfitSince);
    }

    private void tellReplica(ReplicaId lost) {
        replica.tell(new ReplicaMessage.Tell(new LeaderNodeLost(lost)));
    }

    /** Empty until the replica has replayed its journal. */
    private Optional<Candidacy.Sight> sight() {
        return shared.published().replica().map(this::sight);
    }

    private Candidacy.Sight sight(PublishedState.View view) {
        Local.Tick now = shared.timers().tick();
        VolatileState volatileState = view.volatileState();
        boolean heardAny =
                (heard.isPresent() || volatileState.leader().isPresent())
                        && !lastLeaderStatus.isLost();
        heardAtMillis = Math.max(heardAtMillis, volatileState.heardAtMillis());
        boolean founded = view.state().founding().isPresent();
        GroupNodes groupNodes = GroupNodes.of(getContext().getSystem(), shared);
        // Nodes of earlier releases take no part in the staggered timeouts.
        Set<ReplicaId> away = new TreeSet<>(shared.members().voters());
        away.removeAll(groupNodes.successors());
        return new Candidacy.Sight(
                now.nowMillis(),
                now.chance(),
                heardAny ? OptionalLong.of(heardAtMillis) : OptionalLong.empty(),
                shared.published()
                        .candidates()
                        .awaitedUntilMillis(shared.replica(), groupNodes.replicas()),
                Candidacy.before(
                        shared.replica(),
                        shared.members().voters(),
                        away,
                        heard.map(known -> known.id().replica()),
                        founded),
                founded);
    }

    /** Only a voter that is not recovering may lead, and only once its node is a member. */
    private boolean mayLead() {
        if (reader || !shared.members().voters().contains(shared.replica())) return false;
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
        FailoverTimeline timeline = FailoverTimeline.begins(shared, loss);
        loss = Optional.empty();
        unfit = false;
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
        leader = Optional.of(started);
    }

    private Behavior<LeadershipTransferMessage> onHeard(LeaderHeard m) {
        Optional<ActorRef<LeaderMessage>> before = heard.map(LeaderHeard::leader);
        heard = Optional.of(m);
        lastLeaderStatus = LeaderStatus.PRESUMED_ALIVE;
        heardAtMillis = shared.timers().nowMillis();
        loss = Optional.empty();
        if (leader.equals(Optional.of(m.leader()))) return this;
        if (!before.equals(Optional.of(m.leader()))) {
            before.ifPresent(others::unwatch);
            others.watch(m.leader());
        }
        // A candidate on this node may be about to replace that leader.
        boolean ahead = shared.published().isLeaderAheadOf(m.term());
        if (!ahead) leader.ifPresent(own -> own.tell(new LeaderMessage.Stop()));
        return this;
    }

    private Behavior<LeadershipTransferMessage> onNodeLost(NodeLost m) {
        leader.ifPresent(own -> own.tell(new LeaderMessage.MembershipChanged()));
        tellReplica(m.replica());
        boolean led = heard.filter(known -> known.id().replica().equals(m.replica())).isPresent();
        if (!led || leader.isPresent()) return this;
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

    private Behavior<LeadershipTransferMessage> onOtherEnded(ActorRef<?> other) {
        Optional<LeaderHeard> stopped = heard.filter(known -> known.leader().equals(other));
        if (stopped.isEmpty() || leader.filter(other::equals).isPresent()) return this;
        lastLeaderStatus = LeaderStatus.STOPPED;
        tellReplica(stopped.get().id().replica());
        long now = shared.timers().nowMillis();
        boolean asked = asksSuccessor(stopped.get());
        candidacy = candidacy.map(c -> asked ? c.stopped(now) : c.lost(now));
        return onCheck();
    }

    /** Earlier releases run their leader in a singleton, and name no successor. */
    private static boolean asksSuccessor(LeaderHeard stopped) {
        return stopped.leader().path().parent().name().equals(GroupNodes.SUCCESSION);
    }

    private Behavior<LeadershipTransferMessage> onLeaderEnded() {
        // The last messages of this node's own leader must not count as heartbeats either. A
        // candidate that stopped although its replica is healthy has yielded to a rival.
        boolean own = heard.filter(known -> leader.equals(Optional.of(known.leader()))).isPresent();
        if (own) lastLeaderStatus = lastLeaderStatus.afterLoss();
        else if (!unfit) lastLeaderStatus = lastLeaderStatus.afterYielding();
        leader = Optional.empty();
        Optional<Candidacy.Sight> sight = sight();
        if (sight.isPresent()) {
            Candidacy before = candidacy.orElseGet(() -> Candidacy.begin(times, sight.get()));
            candidacy =
                    Optional.of(
                            unfit
                                    ? before.endedUnfit(sight.get())
                                    : before.endedInVain(sight.get()));
            if (own && !unfit) candidacy = candidacy.map(c -> c.resigned(sight.get()));
        }
        completeLeaveRequests();
        return onCheck();
    }

    private Behavior<LeadershipTransferMessage> onUnfit() {
        unfit = true;
        unfitSince =
                shared.published()
                        .replica()
                        .map(view -> view.state().log().lastId())
                        .orElse(EntryId.ZERO);
        return this;
    }

    private Behavior<LeadershipTransferMessage> onTakeOver(TakeOver m) {
        boolean mine = leader.isEmpty() && !leaves && mayLead();
        getContext()
                .getLog()
                .info(
                        "{} {} from {}",
                        shared.replica(),
                        mine ? "takes over" : "cannot take over now",
                        m.from());
        if (!mine) return this;
        tellReplica(m.from().replica());
        start(Optional.of(m.from()));
        return this;
    }

    private Behavior<LeadershipTransferMessage> onTransfer(Transfer m) {
        Set<ReplicaId> voters = shared.members().voters();
        if (!voters.contains(m.to())) {
            String names = voters.stream().map(ReplicaId::name).sorted().collect(joining(", "));
            Transfers.refuse(m, m.to() + " is not a voter; voters are " + names);
        } else if (!m.to().equals(shared.replica())) {
            transfers.forward(m);
        } else if (isRecovering()) {
            Transfers.refuse(m, m.to() + ": it is recovering, without a vote");
        } else {
            transfers.add(m);
            return onCheck();
        }
        return this;
    }

    private Optional<EntryId> published() {
        return shared.published().fence();
    }

    private Optional<ReplicaId> heardElsewhere() {
        return leader.isPresent() || lastLeaderStatus.isLost()
                ? Optional.empty()
                : heard.map(known -> known.id().replica());
    }

    private Behavior<LeadershipTransferMessage> onYield(YieldLeadership m) {
        leader.ifPresent(own -> own.tell(new LeaderMessage.Move(Optional.of(m.successor()))));
        return this;
    }

    private Behavior<LeadershipTransferMessage> onServes(Serves m) {
        transfers.done(m.fence());
        return this;
    }

    private Behavior<LeadershipTransferMessage> onStays(Stays m) {
        getContext().getLog().info("the leader stays at {}: {}", shared.replica(), m.reason());
        completeLeaveRequests();
        return this;
    }

    private Behavior<LeadershipTransferMessage> onLeave(Leave m) {
        leaves = true;
        if (leader.isEmpty()) {
            m.done().complete(Done.getInstance());
            return this;
        }
        leaving.add(m.done());
        leader.get()
                .tell(
                        m.last()
                                ? new LeaderMessage.Stop()
                                : new LeaderMessage.Move(Optional.empty()));
        return this;
    }

    private Behavior<LeadershipTransferMessage> onEnd(String reason) {
        transfers.giveUp(reason);
        completeLeaveRequests();
        return this;
    }

    private void completeLeaveRequests() {
        leaving.forEach(waiting -> waiting.complete(Done.getInstance()));
        leaving.clear();
    }
}
