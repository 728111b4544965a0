package io.ringfence.internal.replica.core;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.PreRestart;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import akka.persistence.typed.EventAdapter;
import akka.persistence.typed.PersistenceId;
import akka.persistence.typed.RecoveryCompleted;
import akka.persistence.typed.RecoveryFailed;
import akka.persistence.typed.SnapshotCompleted;
import akka.persistence.typed.javadsl.CommandHandler;
import akka.persistence.typed.javadsl.Effect;
import akka.persistence.typed.javadsl.EffectBuilder;
import akka.persistence.typed.javadsl.EventHandler;
import akka.persistence.typed.javadsl.EventSourcedBehavior;
import akka.persistence.typed.javadsl.SignalHandler;
import io.ringfence.api.StateMachine;
import io.ringfence.api.internal.client.Actors;
import io.ringfence.internal.replica.context.GroupContext;
import io.ringfence.internal.replica.context.GroupCreation;
import io.ringfence.internal.replica.context.PermanentFailure;
import io.ringfence.internal.replica.context.PublishedState;
import io.ringfence.internal.replica.context.RuleLog;
import io.ringfence.internal.replica.context.Ticks;
import io.ringfence.internal.replica.context.TypeProblems;
import io.ringfence.internal.replica.memory.NodeDisk;
import io.ringfence.internal.replica.memory.NodeHeap;
import io.ringfence.internal.replica.message.GroupActorMessage;
import io.ringfence.internal.replica.message.LeaderMessage;
import io.ringfence.internal.replica.message.ReplicaMessage;
import io.ringfence.internal.replica.message.ReplicaMessage.Deliver;
import io.ringfence.internal.replica.message.ReplicaMessage.DeliverAll;
import io.ringfence.internal.replica.message.ReplicaMessage.DeliverChunk;
import io.ringfence.internal.replica.message.ReplicaMessage.GetView;
import io.ringfence.internal.replica.message.ReplicaMessage.Initialize;
import io.ringfence.internal.replica.message.ReplicaMessage.ReadChunk;
import io.ringfence.internal.replica.message.ReplicaMessage.RestoreFailed;
import io.ringfence.internal.replica.message.ReplicaMessage.Restored;
import io.ringfence.internal.replica.message.ReplicaMessage.SnapshotDue;
import io.ringfence.internal.replica.message.ReplicaMessage.SnapshotWriteFailed;
import io.ringfence.internal.replica.message.ReplicaMessage.Taken;
import io.ringfence.internal.replica.message.ReplicaMessage.Tell;
import io.ringfence.internal.replica.message.ReplicaMessage.Undecodable;
import io.ringfence.internal.replica.message.ReplicaMessage.Wake;
import io.ringfence.internal.replica.message.ReplicaView;
import io.ringfence.internal.replica.message.RouterMessage;
import io.ringfence.internal.replica.metrics.ReplicaMetrics;
import io.ringfence.internal.replica.state.SnapshotSegments;
import io.ringfence.persistence.internal.journal.Compression;
import io.ringfence.persistence.internal.journal.Replays;
import io.ringfence.persistence.internal.journal.Retention;
import io.ringfence.persistence.internal.timeline.JournalGuard;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.internal.message.Local;
import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.message.Response;
import io.ringfence.protocol.internal.replica.Action;
import io.ringfence.protocol.internal.replica.Event;
import io.ringfence.protocol.internal.replica.LostWrites;
import io.ringfence.protocol.internal.replica.ReplicaClock;
import io.ringfence.protocol.internal.replica.ReplicaDecision;
import io.ringfence.protocol.internal.replica.ReplicaRules;
import io.ringfence.protocol.internal.replica.ReplicaState;
import io.ringfence.protocol.internal.replica.VolatileState;
import io.ringfence.protocol.internal.values.Failure;
import io.ringfence.protocol.internal.values.Follower;
import io.ringfence.protocol.internal.values.LeaderId;
import io.ringfence.protocol.internal.values.Program;
import io.ringfence.protocol.internal.values.SnapshotSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** The actor of one replica. It persists what {@link ReplicaRules} decides, and only then acts. */
public final class ReplicaActor extends EventSourcedBehavior<ReplicaMessage, Event, ReplicaState> {
    /** The actors on this node that the replica notifies, and the local leader's requests. */
    public record Siblings(
            ActorRef<RouterMessage> router,
            ActorRef<GroupActorMessage> group,
            LocalLeaderRequests leaderRequests) {
        public Siblings(ActorRef<RouterMessage> router, ActorRef<GroupActorMessage> group) {
            this(router, group, new LocalLeaderRequests());
        }
    }

    private final ActorContext<ReplicaMessage> context;
    private final Ticks<ReplicaMessage> ticks;
    private final Inbox inbox;
    private final GroupContext shared;
    private final Storage storage;
    private final JournalGuard guard;
    private final Siblings siblings;
    private final ReplicaRules rules;
    private final StateMachine<?, ?, ?> stateMachine;
    private final ChangeHistory<?> changes;
    private final SnapshotChunks chunks;
    private final Applier<?, ?, ?> applier;
    private final Snapshots snapshots;
    private final RemovalDetector removalDetector;
    private final OperatorReports reports;
    private final Retention retention;
    private final LogKeeper logKeeper;
    private final HeapReports heap;
    private final ReplicaDisk disk;
    private VolatileState volatileState = VolatileState.NONE;
    private ReplicaClock clock = ReplicaClock.NONE;

    /** The state with all events that are being written. */
    private ReplicaState written;

    /** Came before the identities were compared. Its leader would repeat it only much later. */
    private Optional<Deliver> deferred = Optional.empty();

    private final KnownLeaders knownLeaders = new KnownLeaders();
    private final ReplicaMetrics metrics;

    public static Behavior<ReplicaMessage> create(
            GroupContext shared, Machine<?, ?, ?> machine, Storage storage, Siblings siblings) {
        return Actors.withTimers(
                (context, timers) -> {
                    ReplicaActor replica =
                            new ReplicaActor(context, timers, shared, machine, storage, siblings);
                    return Behaviors.intercept(() -> replica.inbox, Replays.onlyLatest(replica));
                });
    }

    private ReplicaActor(
            ActorContext<ReplicaMessage> context,
            TimerScheduler<ReplicaMessage> timers,
            GroupContext shared,
            Machine<?, ?, ?> machine,
            Storage storage,
            Siblings siblings) {
        super(
                PersistenceId.ofUniqueId(storage.persistenceId()),
                SupervisorStrategy.restartWithBackoff(
                        shared.settings().restartMin(), shared.settings().restartMax(), 0.2));
        this.context = context;
        this.ticks = new Ticks<>(timers, new Wake(), shared);
        this.shared = shared;
        this.written = ReplicaState.blank(shared.replica());
        this.storage = storage;
        this.guard = JournalGuard.of(storage.ownership(), storage.persistenceId());
        this.siblings = siblings;
        this.stateMachine = machine.stateMachine();
        this.changes = machine.changes();
        this.disk =
                new ReplicaDisk(
                        NodeDisk.of(context.getSystem()),
                        shared.group(),
                        shared.storage().directory());
        this.chunks = SnapshotChunks.of(context, shared, storage, disk);
        this.metrics = shared.metrics().replica();
        this.applier =
                new Applier<>(
                        machine,
                        chunks,
                        context.getSelf(),
                        metrics,
                        LeaderReservations.of(context, shared),
                        siblings.leaderRequests());
        this.inbox =
                new Inbox(
                        context.getSelf(),
                        Inbox.Capacity.of(shared),
                        applier::handle,
                        this::applyEarly,
                        chunks::stop);
        this.snapshots =
                new Snapshots(context, shared, chunks, applier, stateMachine, siblings.router());
        this.reports = new OperatorReports(shared, context.getLog());
        this.removalDetector = new RemovalDetector(shared, siblings.router());
        NodeHeap nodeHeap = NodeHeap.of(context.getSystem());
        this.retention = storage.retention(context.getSystem().settings().config(), nodeHeap);
        this.heap = new HeapReports(nodeHeap, disk);
        this.logKeeper = new LogKeeper(shared, nodeHeap, applier.taker(), disk);
        this.rules = rules(shared);
    }

    private static ReplicaRules rules(GroupContext shared) {
        Follower.Times times = shared.settings().times();
        SnapshotSettings snapshotSettings = shared.settings().snapshots();
        Program program = shared.types().program(shared.settings().reader());
        return ReplicaRules.of(shared.roster(), times, snapshotSettings, program);
    }

    /** Akka's own retention stays off. */
    @Override
    public boolean shouldSnapshot(ReplicaState before, Event event, long number) {
        return retention.isDue(before, event, number);
    }

    @Override
    public EventAdapter<Event, ?> eventAdapter() {
        return new Compression();
    }

    @Override
    public String journalPluginId() {
        return storage.journalPluginId();
    }

    @Override
    public String snapshotPluginId() {
        return storage.snapshotPluginId();
    }

    @Override
    public ReplicaState emptyState() {
        return ReplicaState.blank(shared.replica());
    }

    @Override
    public EventHandler<ReplicaState, Event> eventHandler() {
        return this::fold;
    }

    private ReplicaState fold(ReplicaState state, Event event) {
        ReplicaState after = state.replay(event);
        written = after;
        retention.onFolded(state);
        if (Retention.mayPurge(state, event)) publishPurgedEvent();
        heap.folded(event);
        reports.folded(event, after);
        return after;
    }

    private void publishPurgedEvent() {
        shared.published().purgedEvent(lastSequenceNumber(context));
    }

    @Override
    public CommandHandler<ReplicaMessage, Event, ReplicaState> commandHandler() {
        return newCommandHandlerBuilder()
                .forAnyState()
                .onCommand(Initialize.class, this::onInitialize)
                .onCommand(Deliver.class, (s, m) -> onDeliver(s, List.of(m)))
                .onCommand(DeliverAll.class, (s, m) -> onDeliver(s, m.messages()))
                .onCommand(DeliverChunk.class, (s, m) -> decide(s, snapshots.received(m)))
                .onCommand(ReadChunk.class, (s, m) -> decide(s, snapshots.localRead(m)))
                .onCommand(Tell.class, (s, m) -> decide(s, m.message()))
                .onCommand(Taken.class, this::onTaken)
                .onCommand(Restored.class, m -> Effect().none().thenRun(now -> onRestored(now, m)))
                .onCommand(RestoreFailed.class, this::onUnrestored)
                .onCommand(
                        SnapshotWriteFailed.class,
                        m -> Effect().none().thenRun(s -> onSnapshotFailed(s, m)))
                .onCommand(Undecodable.class, m -> Effect().none().thenRun(() -> snapshots.on(m)))
                .onCommand(
                        SnapshotDue.class, m -> Effect().none().thenRun(applier.taker()::release))
                .onCommand(Wake.class, (s, m) -> onWake(s))
                .onCommand(GetView.class, this::onCheck)
                .build();
    }

    private Effect<Event, ReplicaState> onInitialize(ReplicaState state, Initialize m) {
        Optional<String> loss = guard.loss(state, lastSequenceNumber(context));
        if (loss.isEmpty()) return decide(state, m.start());
        return carryOut(LostWrites.on(state, loss.get(), m.start().nonce()), Optional.empty());
    }

    /** All messages are from one leader, and share a single write. */
    private Effect<Event, ReplicaState> onDeliver(ReplicaState state, List<Deliver> deliveries) {
        Deliver first = deliveries.get(0);
        if (!shared.identity().mayTalkTo(first.leader().path().address())) {
            if (!shared.identity().verdict().compared()) deferred = Optional.of(first);
            return Effect().none();
        }
        if (first.message() instanceof Message.FromLeader m) {
            knownLeaders.remember(m.leader(), first.leader());
        }
        List<Message> messages = new ArrayList<>(deliveries.size());
        for (Deliver each : deliveries) messages.add(each.message());
        if (refusesBootstrap(state, messages)) return Effect().none();
        catchUpWithTime();
        volatileState = logKeeper.limited(state, volatileState);
        ReplicaDecision decision = rules.on(state, volatileState, messages);
        RuleLog.decided(context.getLog(), shared.replica(), messages, decision);
        return carryOut(decision, Optional.of(first.leader()));
    }

    /** Only a bootstrap makes it certain that the group is new: see {@link TypeProblems}. */
    private boolean refusesBootstrap(ReplicaState state, List<Message> messages) {
        if (!state.log().isEmpty() || messages.stream().noneMatch(ReplicaActor::createsGroup)) {
            return false;
        }
        Optional<String> refusal = TypeProblems.rejectionReason(shared.group(), stateMachine);
        refusal.map(GroupActorMessage.BootstrapRejected::new).ifPresent(siblings.group()::tell);
        if (refusal.isEmpty()) creation().created();
        return refusal.isPresent();
    }

    private static boolean createsGroup(Message message) {
        return message instanceof Message.Found m && !m.founding().isAnew();
    }

    private GroupCreation creation() {
        return GroupCreation.of(context.getSystem(), shared.group());
    }

    private Effect<Event, ReplicaState> onWake(ReplicaState state) {
        ticks.afterTick(rules.isIdle(volatileState));
        deferred.ifPresent(context.getSelf()::tell);
        deferred = Optional.empty();
        changes.trim();
        disk.report(
                state,
                applier.taker().writtenBytes(),
                applier.isRestoring() ? state.snapshot() : volatileState.incoming(),
                shared.storage().segments().map(SnapshotSegments::listedBytes).orElse(0L));
        removalDetector
                .poll(rules.liveLeader(state, volatileState).isPresent())
                .ifPresent(siblings.group()::tell);
        volatileState = logKeeper.limited(state, volatileState);
        if (!logKeeper.maySnapshotWait(state, volatileState)) applier.taker().release();
        for (Action action : logKeeper.relief(rules, state, volatileState, applier)) {
            perform(state, action, Optional.empty());
        }
        return decide(state, shared.clock().tick());
    }

    private void catchUpWithTime() {
        long now = shared.clock().nowMillis();
        if (ticks.isStale(volatileState.nowMillis(), now)) {
            volatileState = rules.at(volatileState, now);
        }
    }

    private EffectBuilder<Event, ReplicaState> decide(ReplicaState state, Message message) {
        catchUpWithTime();
        ReplicaDecision decision = rules.on(state, volatileState, message);
        RuleLog.decided(context.getLog(), shared.replica(), List.of(message), decision);
        return carryOut(decision, Optional.empty());
    }

    /** The durability rule, in one place: persist, and only then act. */
    private EffectBuilder<Event, ReplicaState> carryOut(
            ReplicaDecision decision, Optional<ActorRef<LeaderMessage>> leader) {
        long begun = metrics.now();
        long begunMillis = shared.clock().nowMillis();
        if (!decision.events().isEmpty()) beginWrite(decision);
        return Effect()
                .persist(decision.events())
                .thenRun(
                        after -> {
                            metrics.persisted(decision.events(), begun);
                            decision.events().forEach(event -> retention.onWritten(context, event));
                            long endedMillis = shared.clock().nowMillis();
                            reports.wrote(endedMillis - begunMillis);
                            clock = clock.after(decision.events(), endedMillis);
                            if (isRefused(after)) return;
                            followDefaults(after);
                            snapshots.onPersisted(after);
                            decision.actions().forEach(action -> perform(after, action, leader));
                            publish(after);
                            inbox.open();
                        });
    }

    /** The inbox of a refused release stays closed until the group's actor stops the replica. */
    private boolean isRefused(ReplicaState state) {
        return !shared.types().follow(state.log().shape(), state.log().version());
    }

    /** The restart replays the log with the defaults of its newest shape (ADR 0073). */
    private void followDefaults(ReplicaState state) {
        boolean changed = shared.types().followDefaults(state.log().shape());
        if (changed && (applier.isRestoring() || !applier.applied().equals(EntryId.ZERO))) {
            String why = "the log has defaults for fields that its older entries lack";
            context.getLog()
                    .info("{}: applies its entries again, because {}", shared.replica(), why);
            throw new OwnedReplica.DataLost(why);
        }
    }

    private void beginWrite(ReplicaDecision decision) {
        inbox.close();
        for (Action action : decision.actions()) {
            if (action instanceof Action.Reply a) shared.recordResponse(a.response(), false);
        }
    }

    /** Entries that a majority has do not wait for the current write (ADR 0031). */
    private void applyEarly(List<Message.Append> waiting) {
        long digestEvery = shared.settings().snapshots().fingerprintEveryEntries();
        rules.committedEarly(written, volatileState, waiting)
                .ifPresent(early -> applier.applyEarly(early, digestEvery));
    }

    private void perform(
            ReplicaState after, Action action, Optional<ActorRef<LeaderMessage>> leader) {
        if (action instanceof Action.Reply a) {
            metrics.answered(a.response());
            shared.recordResponse(a.response(), true);
            leader.or(() -> knownLeaders.addressOf(a.response().leader()))
                    .ifPresent(to -> respond(to, a.response()));
        } else if (action instanceof Action.Keep a) {
            keep(a.volatileState(), leader);
        } else if (action instanceof Action.Apply a) {
            applier.apply(after.log(), a.commitIndex());
        } else if (action instanceof Action.Reset) {
            applier.reset();
        } else if (!reports.report(action)) {
            if (action instanceof Action.TakeSnapshot a) takeSnapshot(after, a);
            else snapshots.perform(after, action);
        }
    }

    private void takeSnapshot(ReplicaState state, Action.TakeSnapshot action) {
        EntryId at = action.at().id();
        retention.onSnapshotStarted(at, state);
        boolean marked = state.log().isSnapshotMarker(at);
        if (marked) applier.taker().mark(at);
        boolean waits = logKeeper.maySnapshotWait(state, volatileState) && !marked;
        if (waits) snapshots.stagger();
        snapshots.perform(state, action);
        if (!waits) applier.taker().release();
    }

    /** Proves ownership first: a process that was superseded during a pause must not respond. */
    private void respond(ActorRef<LeaderMessage> to, Response answer) {
        Response own =
                answer instanceof Response.ProbeAnswer m ? m.with(creation().consent()) : answer;
        Response measured =
                heap.addTo(own, applier.isRestoring() ? written.snapshot() : Optional.empty());
        Response timed = clock.addTo(measured, shared.clock().moment());
        Runnable send = () -> to.tell(new LeaderMessage.Answered(timed));
        storage.ownership().prove(guard.recording(written, lastSequenceNumber(context), send));
    }

    private void publish(ReplicaState state) {
        EntryId applied = applier.applied();
        EntryId last = state.log().lastId();
        // The state machine may be ahead of the log. Readers see the lower of the two positions.
        if (applied.index().isAfter(last.index())) applied = last;
        shared.published().replica(new PublishedState.View(state, volatileState, applied));
    }

    private Effect<Event, ReplicaState> onTaken(ReplicaState state, Taken m) {
        if (!applier.isCurrent(m.generation())) return Effect().none();
        if (m.message() instanceof Local.SnapshotWritten written) {
            boolean needsRoom =
                    disk.needsRoom(state, written.snapshot(), applier.taker().writtenBytes());
            applier.taker().onEnded();
            volatileState = logKeeper.limited(state, volatileState);
            return decide(state, new Local.SnapshotWritten(written.snapshot(), needsRoom));
        }
        return decide(state, m.message());
    }

    private void onSnapshotFailed(ReplicaState state, SnapshotWriteFailed m) {
        logKeeper.onSnapshotFailed();
        snapshots.on(state, m);
    }

    private void onRestored(ReplicaState state, Restored m) {
        if (!applier.isCurrent(m.generation())) return;
        m.resume().run();
        heap.restored(state);
        publish(state);
        reports.restored(m.snapshot());
    }

    private Effect<Event, ReplicaState> onUnrestored(ReplicaState state, RestoreFailed m) {
        if (!applier.isCurrent(m.generation())) return Effect().none();
        return decide(state, new Local.SnapshotLost(m.snapshot(), m.reason()));
    }

    /** A new stream's sender is the leader, so this node's requests are routed to it. */
    private void keep(VolatileState now, Optional<ActorRef<LeaderMessage>> leader) {
        boolean another = now.leader().isPresent() && !now.leader().equals(volatileState.leader());
        volatileState = now;
        if (another) {
            leader.ifPresent(
                    ref -> {
                        siblings.router().tell(new RouterMessage.LeaderLearnt(now.term(), ref));
                        LeaderId id = now.leader().orElseThrow();
                        siblings.group()
                                .tell(new GroupActorMessage.LeaderDiscovered(id, now.term(), ref));
                    });
        }
    }

    private Effect<Event, ReplicaState> onCheck(ReplicaState state, GetView m) {
        catchUpWithTime();
        Optional<String> liveLeader =
                rules.liveLeader(state, volatileState).map(l -> l.replica().name());
        ReplicaView view =
                new ReplicaView(
                        state,
                        volatileState,
                        liveLeader,
                        applier.applied(),
                        applier.chain(),
                        metrics.discarded(),
                        metrics.fenced());
        return Effect().none().thenRun(() -> m.replyTo().tell(view));
    }

    @Override
    public SignalHandler<ReplicaState> signalHandler() {
        return newSignalHandlerBuilder()
                .onSignal(RecoveryCompleted.instance(), this::onRecovered)
                .onSignal(RecoveryFailed.class, (state, failed) -> onRecoveryFailed(failed))
                .onSignal(SnapshotCompleted.class, (state, stored) -> onStored(stored))
                .onSignal(PreRestart.instance(), state -> onJournalFailed())
                .build();
    }

    /**
     * A restart keeps this object, so the volatile state is reset here. A restart also cancels the
     * actor's timers. Without a new timer no time would pass for the rules, and the last leader
     * would count as alive for ever.
     */
    private void onRecovered(ReplicaState state) {
        ticks.start();
        retention.onRecovered();
        publishPurgedEvent();
        volatileState = VolatileState.NONE;
        written = state;
        if (isRefused(state)) return;
        shared.types().followDefaults(state.log().shape());
        applier.reset();
        snapshots.follow(state);
        ReplicaDecision decision = rules.on(state, volatileState, new Local.Recovered());
        decision.actions().forEach(action -> perform(state, action, Optional.empty()));
        if (state.snapshot().isEmpty()) heap.restored(state);
        publish(state);
        reports.recovered(state);
        // Responses carry the incarnation, so the inbox stays closed until there is the right one.
        if (guard.loss(state, lastSequenceNumber(context)).isPresent()
                || state.incarnation().isEmpty()) {
            context.getSelf().tell(new Initialize(new Local.Start(UUID.randomUUID().toString())));
        } else {
            inbox.open();
        }
    }

    private void onStored(SnapshotCompleted stored) {
        retention.onStored(context, stored.getSnapshotMetadata().sequenceNr());
    }

    private void onRecoveryFailed(RecoveryFailed failed) {
        context.getLog()
                .warn(
                        "{} could not be recovered: {}",
                        shared.replica(),
                        failed.getFailure().toString());
        if (PermanentFailure.is(failed.getFailure())) {
            Failure failure = new Failure.Permanent(failed.getFailure().toString());
            knownLeaders.notifyLocalLeader(shared.replica(), failure);
        }
        siblings.group().tell(new GroupActorMessage.RecoveryFailed(failed.getFailure()));
    }

    /** The actor restarts after a backoff and replays its journal: the write may have succeeded. */
    private void onJournalFailed() {
        inbox.recover();
        volatileState = VolatileState.NONE;
        Failure failure = new Failure.Transient("its journal could not be written or read");
        knownLeaders.notifyLocalLeader(shared.replica(), failure);
    }
}
