package io.ringfence.internal.replica.leader;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.PreRestart;
import akka.actor.typed.Terminated;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import akka.cluster.ClusterEvent;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.client.Actors;
import io.ringfence.api.internal.client.Backlogs;
import io.ringfence.api.internal.wire.Operation;
import io.ringfence.internal.replica.context.GroupContext;
import io.ringfence.internal.replica.context.PublishedState;
import io.ringfence.internal.replica.context.RuleLog;
import io.ringfence.internal.replica.context.ServingText;
import io.ringfence.internal.replica.core.EventDecider;
import io.ringfence.internal.replica.message.GroupActorMessage;
import io.ringfence.internal.replica.message.LeaderManagerMessage;
import io.ringfence.internal.replica.message.LeaderMessage;
import io.ringfence.internal.replica.message.LeaderMessage.Answered;
import io.ringfence.internal.replica.message.LeaderMessage.Batch;
import io.ringfence.internal.replica.message.LeaderMessage.DrainTimeout;
import io.ringfence.internal.replica.message.LeaderMessage.FlushPending;
import io.ringfence.internal.replica.message.LeaderMessage.LocalReplicaFailed;
import io.ringfence.internal.replica.message.LeaderMessage.Membership;
import io.ringfence.internal.replica.message.LeaderMessage.MembershipChanged;
import io.ringfence.internal.replica.message.LeaderMessage.Move;
import io.ringfence.internal.replica.message.LeaderMessage.NothingFollows;
import io.ringfence.internal.replica.message.LeaderMessage.QueryAnswered;
import io.ringfence.internal.replica.message.LeaderMessage.Request;
import io.ringfence.internal.replica.message.LeaderMessage.Results;
import io.ringfence.internal.replica.message.LeaderMessage.StateTaken;
import io.ringfence.internal.replica.message.LeaderMessage.Stop;
import io.ringfence.internal.replica.message.LeaderMessage.Wake;
import io.ringfence.internal.replica.message.MembersFormat;
import io.ringfence.internal.replica.message.ReplicaMessage;
import io.ringfence.internal.replica.message.RouterMessage;
import io.ringfence.internal.replica.peers.GroupNodes;
import io.ringfence.internal.replica.peers.ReachabilityState;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.ServingState;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.effects.StateUnavailable;
import io.ringfence.protocol.internal.leader.ClockReport;
import io.ringfence.protocol.internal.leader.LeaderAction;
import io.ringfence.protocol.internal.leader.LeaderDecision;
import io.ringfence.protocol.internal.leader.LeaderRules;
import io.ringfence.protocol.internal.leader.LeaderState;
import io.ringfence.protocol.internal.message.Local;
import io.ringfence.protocol.internal.message.MembershipMessage;
import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.session.Sessions;
import io.ringfence.protocol.internal.values.Failure;
import io.ringfence.protocol.internal.values.LeaderId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.helpers.NOPLogger;

/**
 * The leader of a group, started by {@link LeaderManagerActor}. It executes the decisions of {@link
 * LeaderRules}. It stops when another leader is alive, or after it has stepped down. After an
 * exception it restarts in place ({@link LeaderSupervisor}).
 */
public final class LeaderActor extends AbstractBehavior<LeaderMessage> {
    /** The delay before the serving state is announced for the second time. */
    private static final long FIRST_REANNOUNCE_MILLIS = 1_000;

    private static final long REANNOUNCE_MILLIS = 2_000;

    private static final String HANDS_OVER = "the leader hands over";
    private static final Failure LOCAL_REPLICA_LOST =
            new Failure.Permanent("the replica on the leader's node stopped");

    /** Actors on the leader's node. */
    record Siblings(
            ActorRef<ReplicaMessage> replica,
            ActorRef<GroupActorMessage> group,
            ActorRef<LeaderManagerMessage> manager) {}

    private final GroupContext shared;
    private final ActorRef<ReplicaMessage> localReplica;
    private final ActorRef<GroupActorMessage> group;
    private final ActorRef<LeaderManagerMessage> manager;
    private final TimerScheduler<LeaderMessage> timers;
    private final LeaderRules rules;
    private final Requests requests;
    private final ResponseBatches responses;

    private LeaderState state;
    private final Successor successor;
    private boolean stopRequested;
    private boolean steppingDown;
    private final ActorRef<ClusterEvent.CurrentClusterState> membership;
    private GroupNodes groupNodes;
    // The last epoch that a quorum granted to this leader. Announcements carry no other term.
    private Term epoch = Term.ZERO;
    private long announcedAtMillis;
    private long closedAtMillis;
    private long reannounceMillis = FIRST_REANNOUNCE_MILLIS;
    private final FailoverTimeline timeline;
    private final Drain drain = new Drain();
    private final LeaderTicks ticks;
    private final Pacing pacing;
    private final Runnable tellLoaded;
    private final ClockMonitor clocks;

    /** {@code resigned} is the leader that stepped down in favour of this one, if any. */
    static Behavior<LeaderMessage> create(
            GroupContext shared,
            Siblings siblings,
            FailoverTimeline timeline,
            Optional<LeaderId> resigned) {
        Behavior<LeaderMessage> behavior =
                Actors.withTimers(
                        (self, timers) ->
                                new LeaderActor(
                                        self, timers, shared, siblings, timeline, resigned));
        return Behaviors.setup(leader -> LeaderSupervisor.of(behavior, siblings.group()));
    }

    private LeaderActor(
            ActorContext<LeaderMessage> context,
            TimerScheduler<LeaderMessage> timers,
            GroupContext shared,
            Siblings siblings,
            FailoverTimeline timeline,
            Optional<LeaderId> resigned) {
        super(context);
        context.setLoggerName(LeaderActor.class);
        this.shared = shared;
        this.rules = shared.leaderRules();
        this.localReplica = siblings.replica();
        this.group = siblings.group();
        this.manager = siblings.manager();
        this.responses = new ResponseBatches(Backlogs.of(context.getSystem()));
        this.requests = Requests.of(shared, responses);
        this.timers = timers;
        this.groupNodes = GroupNodes.of(context.getSystem(), shared);
        LeaderState blank =
                LeaderState.blank(
                        shared.roster(),
                        shared.replica(),
                        shared.budget().limit(shared.settings().leader()));
        LeaderState input = rules.on(blank, replicasPresent()).state();
        this.state =
                resigned.map(
                                by ->
                                        rules.on(input, new MembershipMessage.LeaderResigned(by))
                                                .state())
                        .orElse(input);
        newGroupRelease().ifPresent(release -> state = rules.on(state, release).state());
        this.successor = new Successor(state);
        this.membership =
                context.messageAdapter(ClusterEvent.CurrentClusterState.class, Membership::new);
        this.timeline = timeline;
        this.ticks = new LeaderTicks(timers, shared);
        ActorRef<LeaderMessage> self = context.getSelf();
        this.pacing =
                new Pacing(
                        Turns.of(context.getSystem()), () -> self.tell(new LeaderMessage.Turn()));
        this.tellLoaded = () -> self.tell(new LeaderMessage.EntitiesLoaded());
        this.clocks = new ClockMonitor(shared.group());
        context.getSelf().tell(new Wake());
        context.watch(localReplica);
        GroupNodes.subscribeToChanges(context, new MembershipChanged());
    }

    @Override
    public Receive<LeaderMessage> createReceive() {
        return newReceiveBuilder()
                .onMessage(Answered.class, m -> decide(m.answer()))
                .onMessage(Results.class, this::onResults)
                .onMessage(LeaderMessage.Turn.class, m -> decide(pacing.onTurn(state)))
                .onMessage(LeaderMessage.EntitiesLoaded.class, m -> onEntitiesLoaded())
                .onMessage(Request.class, this::onRequest)
                .onMessage(QueryAnswered.class, this::onQueryAnswered)
                .onMessage(Batch.class, m -> take(m.requests()))
                .onMessage(LocalReplicaFailed.class, m -> onLocalReplicaFailed(m.failure()))
                .onMessage(StateTaken.class, m -> decide(m.state()))
                .onMessage(Wake.class, m -> onWake())
                .onMessage(FlushPending.class, m -> decide(ticks.flushed()))
                .onMessage(LeaderMessage.TimerDue.class, m -> decide(ticks.timerDue()))
                .onMessage(MembershipChanged.class, m -> onMembershipChanged())
                .onMessage(Membership.class, this::onMembership)
                .onMessage(Stop.class, m -> onStop())
                .onMessage(Move.class, this::onMove)
                .onMessage(NothingFollows.class, this::onNothingFollows)
                .onMessage(DrainTimeout.class, m -> stop())
                .onSignal(Terminated.class, m -> onLocalReplicaFailed(LOCAL_REPLICA_LOST))
                .onSignal(PreRestart.class, m -> cleanUp("the leader failed and starts again"))
                .onSignal(PostStop.class, m -> cleanUp("the leader stopped"))
                .build();
    }

    private Behavior<LeaderMessage> decide(Message message) {
        return decide(Collections.singletonList(message));
    }

    /** Decides on messages that arrived together, so their entries are replicated together. */
    private Behavior<LeaderMessage> decide(List<Message> input) {
        // A leader that steps down only rejects requests still in flight, and never campaigns.
        if (steppingDown) return flushOrStop();
        shared.published().candidates().end(state, input.get(0)).ifPresent(this::perform);
        if (stopRequested) return flushOrStop();
        try {
            step(ticks.withTickIfStale(state, input));
        } catch (StateUnavailable e) {
            // A restart in place would win its election, and fail again until the file is repaired.
            handOver(e.getMessage());
            stopRequested = true;
        }
        return flushOrStop();
    }

    private void step(List<Message> messages) {
        LeaderDecision decision = rules.on(ticks.current(state, messages), messages);
        RuleLog.decided(logger(), state.id(), messages, decision);
        boolean phaseChanged = decision.state().phase() != state.phase();
        state = decision.state();
        successor.update(state);
        if (phaseChanged) timeline.entered(state.phase(), shared.clock().nowMillis());
        if (state.phase().replicates()) epoch = state.term();
        shared.publishLeader(state);
        decision.actions().forEach(this::perform);
        if (steppingDown && !drain.started()) drain();
        ticks.afterStep(state, drain.started());
        pacing.afterStep(state);
        EventDecider.readAhead(state, tellLoaded);
    }

    private void perform(LeaderAction action) {
        if (action instanceof LeaderAction.Send a) {
            send(a.to(), a.message());
        } else if (action instanceof LeaderAction.Publish a) {
            publish(a.state());
        } else if (action instanceof LeaderAction.Accept a) {
            requests.accept(a.request(), a.entry());
        } else if (action instanceof LeaderAction.Reject a) {
            requests.reject(a.request(), a.rejection());
        } else if (action instanceof LeaderAction.AllowRead a) {
            answerRead(a);
        } else if (action instanceof LeaderAction.RespondMembers a) {
            requests.settleMembers(a.request(), MembersFormat.done(a.members(), a.at()));
        } else if (action instanceof LeaderAction.RespondUnknown a) {
            requests.settleMembers(a.request(), new Outcome.Unknown<>(a.reason()));
        } else if (action instanceof LeaderAction.Abandon a) {
            requests.abandon(a.unsentFrom(), a.reason());
        } else if (action instanceof LeaderAction.HandOver a) {
            handOver(a.reason());
        } else if (action instanceof LeaderAction.End a) {
            logger().info("{} ends: {}", state.id(), a.reason());
            stopRequested = true;
        } else if (action instanceof LeaderAction.TakeState a) {
            int bytesMax = shared.settings().leader().commandBytesMax();
            localReplica.tell(
                    new ReplicaMessage.HandOverState(a.fence(), bytesMax, getContext().getSelf()));
        } else if (action instanceof LeaderAction.Report a) {
            logger().warn("{}: {}", state.id(), a.message());
        } else {
            throw new AssertionError("no way to do " + action);
        }
    }

    private void send(ReplicaId to, Message message) {
        // Safe to drop: it is resent until the replica responds, or the bootstrap is abandoned.
        if (message instanceof Message.Found
                && ReachabilityState.of(getContext().getSystem()).isFoundingHeld()) return;
        ReplicaMessage.Deliver envelope =
                new ReplicaMessage.Deliver(getContext().getSelf(), message);
        if (to.equals(shared.replica())) {
            localReplica.tell(envelope);
            return;
        }
        groupNodes
                .node(to)
                .map(GroupNodes.Node::replica)
                .filter(replica -> shared.identity().mayTalkTo(replica.path().address()))
                .ifPresent(replica -> replica.tell(envelope));
    }

    private void answerRead(LeaderAction.AllowRead a) {
        if (requests.completeMembersRead(a.request(), state)) return;
        if (requests.confirmed(a.request(), new EntryId(epoch, a.at()), a.time())) return;
        requests.queryToRun(a, getContext().getSelf().narrow()).ifPresent(localReplica::tell);
    }

    private void publish(ServingState serving) {
        if (ServingText.isNews(serving)) {
            String text = ServingText.of(serving);
            logger().info("{} of group {}: {}", state.id(), shared.group(), text);
        }
        shared.published().fence(state.fence());
        if (serving instanceof ServingState.Serving s) {
            localReplica.tell(new ReplicaMessage.ReportResults(s.epoch(), getContext().getSelf()));
        }
        announce(serving);
        shared.published().fence().ifPresent(requests::served);
        shared.published()
                .fence()
                .ifPresent(fence -> manager.tell(new LeaderManagerMessage.Serves(fence)));
        if (serving instanceof ServingState.Serving) timeline.publish(state, shared);
    }

    /** A draining leader announces that it is not serving, so routers stop sending to it. */
    private void announce(ServingState serving) {
        announcedAtMillis = state.clock().nowMillis();
        reannounceMillis = FIRST_REANNOUNCE_MILLIS;
        ActorRef<LeaderMessage> self = getContext().getSelf();
        ServingState now = drain.started() ? new ServingState.NotServing(HANDS_OVER) : serving;
        RouterMessage.ServingChanged input =
                new RouterMessage.ServingChanged(
                        epoch, now.elsewhere(), self, drain.awaitsRouters());
        groupNodes.all().forEach(node -> node.router().tell(input));
    }

    /** Steps down because the local replica is unhealthy. The best successor starts at once. */
    private void handOver(String reason) {
        logger().warn("{} hands over: {}", state.id(), reason);
        manager.tell(new LeaderManagerMessage.ReplicaUnhealthy());
        if (successor.chooseBest(groupNodes)) successor.sendTakeOver(state.id(), groupNodes);
        steppingDown = !epoch.equals(Term.ZERO);
        stopRequested = !steppingDown;
        shared.members().removal().map(GroupActorMessage.Removed::new).ifPresent(group::tell);
    }

    private Behavior<LeaderMessage> onRequest(Request m) {
        if (m.operation() instanceof Operation.Promote) return onPromote(m);
        if (m.operation() instanceof Operation.StepDown) return onStepDown(m);
        return take(List.of(m));
    }

    /** Numbers the requests, and passes them to the rules. */
    private Behavior<LeaderMessage> take(List<Request> all) {
        List<Message> messages = new ArrayList<>(all.size());
        for (Request request : all) {
            Operation operation = request.operation();
            Requests.Caller caller = new Requests.Caller(request.id(), request.replyTo());
            if (operation instanceof Operation.Promote || operation instanceof Operation.StepDown) {
                // These end the epoch, so they wait until the rest of the batch is decided.
                getContext().getSelf().tell(request);
            } else if (drain.started()) {
                rejectNotServing(caller);
            } else if (admits(operation, caller)) {
                messages.add(requests.register(operation, caller, shared));
            }
        }
        if (messages.isEmpty()) return flushOrStop();
        return decide(pacing.paced(messages, state));
    }

    /** Rejects the request, and returns false, if the sessions have no room for its reply. */
    private boolean admits(Operation operation, Requests.Caller caller) {
        Sessions sessions = shared.published().applied().sessions();
        if (sessions.isEmpty() || !(state.serving() instanceof ServingState.Serving)) return true;
        Optional<Rejection> full =
                SessionMemory.rejection(operation, sessions, shared.budget().stateBytes());
        if (full.isPresent()) responses.add(caller, new Outcome.Rejected<>(full.get()));
        return full.isEmpty();
    }

    /** Sends itself the requests that close sessions. No client waits for their outcomes. */
    private void closeSessions() {
        closedAtMillis = state.clock().nowMillis();
        if (!(state.serving() instanceof ServingState.Serving)) return;
        PublishedState.AppliedSessions applied = shared.published().applied();
        long stepsMillis = state.replication().orElseThrow().log().stepsMillis();
        long steadyMillis = LeaderRules.timeMillis(state) - stepsMillis;
        long bytesMax = shared.budget().stateBytes();
        ActorRef<RouterMessage> nobody = getContext().getSystem().ignoreRef();
        for (EntryId session :
                SessionMemory.toClose(
                        applied.sessions(), applied.steadyMillis(), steadyMillis, bytesMax)) {
            Operation close = new Operation.CloseSession(session);
            getContext().getSelf().tell(new Request(0, nobody, close));
        }
    }

    /** The response is sent when the new epoch is published as {@code Serving}. */
    private Behavior<LeaderMessage> onPromote(Request m) {
        Requests.Caller caller = new Requests.Caller(m.id(), m.replyTo());
        if (drain.started() || shared.published().fence().isEmpty()) {
            return rejectNotServing(caller);
        }
        requests.promotion(caller);
        decide(new Local.Promote());
        return onWake();
    }

    private Behavior<LeaderMessage> onStepDown(Request m) {
        Requests.Caller caller = new Requests.Caller(m.id(), m.replyTo());
        Optional<EntryId> fence = shared.published().fence();
        if (drain.started() || fence.isEmpty()) return rejectNotServing(caller);
        if (!successor.chooseBest(groupNodes)) {
            String why = NoSuccessor.reason(state, shared, groupNodes);
            responses.add(caller, new Outcome.Rejected<>(new Rejection.Failed(why)));
            return flushOrStop();
        }
        responses.add(caller, new Outcome.Done<>(Payload.EMPTY, fence.get()));
        drain();
        return flushOrStop();
    }

    private Behavior<LeaderMessage> onMove(Move m) {
        if (drain.started()) return this;
        if (!state.phase().replicates()) return m.to().isPresent() ? this : Behaviors.stopped();
        boolean moves =
                m.to().isPresent()
                        ? successor.choose(m.to().get(), groupNodes)
                        : successor.chooseBest(groupNodes);
        if (moves) {
            drain();
            return flushOrStop();
        }
        // The node that wants to lead repeats its request.
        if (m.to().isPresent()) return this;
        String why = NoSuccessor.reason(state, shared, groupNodes);
        manager.tell(new LeaderManagerMessage.NoSuccessorFound(why));
        return this;
    }

    private Behavior<LeaderMessage> rejectNotServing(Requests.Caller caller) {
        String reason = drain.started() ? HANDS_OVER : ServingText.of(state.serving());
        responses.add(caller, new Outcome.Rejected<>(new Rejection.NotServing(reason)));
        return flushOrStop();
    }

    /** Any step resumes the deferred requests, but a tick would first send a bare commit index. */
    private Behavior<LeaderMessage> onEntitiesLoaded() {
        return decide(
                LeaderRules.holdsRequests(state) ? shared.clock().tick() : new Local.Release());
    }

    private Behavior<LeaderMessage> onResults(Results m) {
        m.results().forEach(requests::applied);
        return flushOrStop();
    }

    private Behavior<LeaderMessage> onQueryAnswered(QueryAnswered m) {
        requests.queryCompleted(m.request(), m.outcome());
        return flushOrStop();
    }

    /** Present if this leader's partition has to learn what its group has activated. */
    private Optional<Local.GroupRelease> newGroupRelease() {
        Optional<Local.GroupRelease> now = shared.types().groupRelease();
        return now.equals(state.groupRelease()) ? Optional.empty() : now;
    }

    private Behavior<LeaderMessage> onWake() {
        newGroupRelease().ifPresent(this::decide);
        Behavior<LeaderMessage> next = decide(shared.clock().tick());
        ticks.afterTick(requests.isEmpty() && !drain.started() && rules.isIdle(state));
        long nowMillis = state.clock().nowMillis();
        shared.published().clockWarnings(clocks.check(nowMillis, ClockReport.of(state), logger()));
        if (nowMillis - closedAtMillis >= SessionMemory.INTERVAL_MILLIS) closeSessions();
        // The announcement may have been lost, or have arrived before the node's router started.
        if (nowMillis - announcedAtMillis >= reannounceMillis) {
            announce(state.serving());
            reannounceMillis = REANNOUNCE_MILLIS;
        }
        return next;
    }

    private Behavior<LeaderMessage> onMembershipChanged() {
        GroupNodes.requestClusterState(getContext().getSystem(), membership);
        return this;
    }

    private Behavior<LeaderMessage> onMembership(Membership m) {
        groupNodes = GroupNodes.of(m.state(), getContext().getSystem(), shared);
        drain.onMembershipChanged(groupNodes);
        announce(state.serving());
        return decide(replicasPresent());
    }

    private Message replicasPresent() {
        return new MembershipMessage.ReplicasPresent(groupNodes.replicas());
    }

    private Behavior<LeaderMessage> onStop() {
        if (!drain.started()) drain();
        return flushOrStop();
    }

    private void drain() {
        String then = successor.chosen().map(next -> ", and " + next + " takes over").orElse("");
        RuleLog.step(logger(), shared, "{} of group {} stops{}", state.id(), shared.group(), then);
        drain.start(groupNodes);
        announce(state.serving());
        decide(List.of(new Local.EndLease(), new Local.Release()));
        timers.startSingleTimer(new DrainTimeout(), shared.settings().drain());
    }

    /** After a permanent failure no accepted request can complete. GroupActor logs the cause. */
    private Behavior<LeaderMessage> onLocalReplicaFailed(Failure failure) {
        decide(new Local.LocalReplicaFailed(failure));
        if (failure instanceof Failure.Permanent f) requests.abandonAll(f.cause());
        return flushOrStop();
    }

    private Behavior<LeaderMessage> onNothingFollows(NothingFollows m) {
        drain.confirmedBy(m.replica());
        return flushOrStop();
    }

    /** Called after each message: flushes the responses, and stops if the drain is complete. */
    private Behavior<LeaderMessage> flushOrStop() {
        responses.send();
        if (stopRequested) return stop();
        return drain.isComplete(requests) && !successor.isBehind(state) ? stop() : this;
    }

    private Behavior<LeaderMessage> stop() {
        successor.sendTakeOver(state.id(), groupNodes);
        return Behaviors.stopped();
    }

    private Behavior<LeaderMessage> cleanUp(String reason) {
        pacing.leave();
        requests.abandonAll(reason);
        responses.send();
        shared.clearLeader();
        shared.published().fence(Optional.empty());
        announce(new ServingState.NotServing(reason));
        return this;
    }

    private Logger logger() {
        return shared.warmup() ? NOPLogger.NOP_LOGGER : getContext().getLog();
    }
}
