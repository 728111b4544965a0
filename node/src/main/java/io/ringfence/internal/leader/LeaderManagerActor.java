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
 * Starts the group's leader on this node when it is the node's turn ({@link Candidacy}), or when
 * the leader elsewhere has made room. Every node has one. It is what Akka's singleton manager is to
 * a singleton, and asks no membership: the votes of the replicas decide which leader serves.
 */
public final class LeaderManagerActor extends AbstractBehavior<LeadershipTransferMessage> {
    private record Look() implements LeadershipTransferMessage {}

    private record Ended(ActorRef<?> leader) implements LeadershipTransferMessage {}

    /** How often the time is looked at in the time for which a leader may be silent. */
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

    /** The leader that the replica follows, or did last. */
    private Optional<LeaderHeard> heard = Optional.empty();

    private boolean leaderLost;

    /** It has stopped. Replicas elsewhere may take it for alive a little longer. */
    private Optional<LeaderId> ended = Optional.empty();

    /** A replica that begins anew forgets that it heard one. */
    private long heardAtMillis;

    private Optional<FailoverTimeline.Loss> loss = Optional.empty();
    private Optional<ActorRef<LeaderMessage>> leader = Optional.empty();
    private boolean unfit;

    /** The last entry of a replica that was not fit for a leader. */
    private EntryId unfitSince = EntryId.ZERO;

    private boolean leaves;

    /**
     * @param replica on this node
     * @param group is told when the leader here fails for good
     */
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

    /** While a leader is heard, time passes slowly. */
    private Behavior<LeadershipTransferMessage> onCheck() {
        transfers.onTime(published(), mayLead() ? heardElsewhere() : Optional.empty());
        // What the lost leader had sent may be read only now, and would count as its voice.
        if (leaderLost) tellReplica(heard.orElseThrow().id().replica());
        Optional<Candidacy.Sight> sight = sight();
        if (leader.isEmpty() && !leaves && sight.isPresent()) look(sight.get());
        boolean calm =
                leader.isPresent()
                        ? !leaderLost
                        : candidacy.filter(c -> c.missingSinceMillis().isEmpty()).isPresent();
        boolean slow = (calm || !mayLead()) && !transfers.isBusy();
        timers.startSingleTimer(new Look(), slow ? untilSilence() : shared.settings().tick());
        return this;
    }

    /** Often enough to notice a pause of this process, and once the leader was silent for long. */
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
        if (now.isDue(sight) && mayLead()) start(ended);
    }

    /** A snapshot tells nothing: a disk may have room for the one, and not for the other. */
    private boolean hasWritten() {
        Log log = shared.published().replica().orElseThrow().state().log();
        return log.size() > 0 && !log.lastId().equals(unfitSince);
    }

    private void tellReplica(ReplicaId lost) {
        replica.tell(new ReplicaMessage.Tell(new LeaderNodeLost(lost)));
    }

    /** Empty until the replica has recovered. */
    private Optional<Candidacy.Sight> sight() {
        return shared.published().replica().map(this::sight);
    }

    private Candidacy.Sight sight(PublishedState.View view) {
        Local.Tick now = shared.timers().tick();
        VolatileState volatileState = view.volatileState();
        boolean heardAny = (heard.isPresent() || volatileState.leader().isPresent()) && !leaderLost;
        heardAtMillis = Math.max(heardAtMillis, volatileState.heardAtMillis());
        boolean founded = view.state().founding().isPresent();
        GroupNodes groupNodes = GroupNodes.of(getContext().getSystem(), shared);
        // Nodes of earlier versions take no turns.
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

    /** Only voters that remember their votes lead, on a node that others know. */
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
        leaderLost = false;
        ended = Optional.empty();
        heardAtMillis = shared.timers().nowMillis();
        loss = Optional.empty();
        if (leader.equals(Optional.of(m.leader()))) return this;
        if (!before.equals(Optional.of(m.leader()))) {
            before.ifPresent(others::unwatch);
            others.watch(m.leader());
        }
        // A candidate here may be about to replace that one.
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
        if (!leaderLost) loss = Optional.of(new FailoverTimeline.Loss(m.replica().name(), now));
        leaderLost = true;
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
        leaderLost = true;
        tellReplica(stopped.get().id().replica());
        long now = shared.timers().nowMillis();
        ended = Optional.of(stopped.get().id());
        boolean asked = asksSuccessor(stopped.get());
        candidacy = candidacy.map(c -> asked ? c.stopped(now) : c.lost(now));
        return onCheck();
    }

    /** Earlier versions have their leader in a singleton, and ask nobody to take over. */
    private static boolean asksSuccessor(LeaderHeard stopped) {
        return stopped.leader().path().parent().name().equals(GroupNodes.SUCCESSION);
    }

    private Behavior<LeadershipTransferMessage> onLeaderEnded() {
        // What it said to the replica here does not count as a voice either. If it ended because
        // another is alive, whoever said that this one's process had ended was wrong.
        boolean own = heard.filter(known -> leader.equals(Optional.of(known.leader()))).isPresent();
        leaderLost = own || (leaderLost && unfit);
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
        leaving.forEach(waiting -> waiting.complete(Done.getInstance()));
        leaving.clear();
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
        return leader.isPresent() || leaderLost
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
        leaving.forEach(waiting -> waiting.complete(Done.getInstance()));
        leaving.clear();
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
        leaving.forEach(waiting -> waiting.complete(Done.getInstance()));
        leaving.clear();
        return this;
    }
}
