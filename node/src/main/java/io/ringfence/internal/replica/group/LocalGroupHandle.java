package io.ringfence.internal.replica.group;

import akka.NotUsed;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.AskPattern;
import akka.stream.javadsl.Source;
import io.ringfence.GroupBackup;
import io.ringfence.GroupHandle;
import io.ringfence.LeaderTask;
import io.ringfence.Registration;
import io.ringfence.ReplicaStatus;
import io.ringfence.api.Change;
import io.ringfence.api.Changes;
import io.ringfence.api.Consistency;
import io.ringfence.api.EventSourced;
import io.ringfence.api.GroupMessage;
import io.ringfence.api.GroupSession;
import io.ringfence.api.OpenedSession;
import io.ringfence.api.Outcome;
import io.ringfence.api.StateMachine;
import io.ringfence.api.internal.client.Callbacks;
import io.ringfence.api.internal.client.Deadline;
import io.ringfence.api.internal.client.GroupBehavior;
import io.ringfence.api.internal.client.Requester;
import io.ringfence.api.internal.client.SessionRequester;
import io.ringfence.api.internal.client.Watches;
import io.ringfence.api.internal.wire.Operation;
import io.ringfence.internal.replica.config.FailoverBound;
import io.ringfence.internal.replica.context.GroupContext;
import io.ringfence.internal.replica.context.GroupCreation;
import io.ringfence.internal.replica.context.HostSetup;
import io.ringfence.internal.replica.context.ReplicaIdentity;
import io.ringfence.internal.replica.delivery.LeaderTaskRunner;
import io.ringfence.internal.replica.inspect.Inspector;
import io.ringfence.internal.replica.message.GroupActorMessage;
import io.ringfence.internal.replica.message.LeaderManagerMessage;
import io.ringfence.internal.replica.message.MembersFormat;
import io.ringfence.internal.replica.message.RouterMessage;
import io.ringfence.internal.replica.message.StatusMessage;
import io.ringfence.outbox.Outbox;
import io.ringfence.outbox.OutboxStatus;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.InSession;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.MemberChange;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.ServingState;
import io.ringfence.protocol.internal.effects.Acknowledgement.Kind;
import io.ringfence.protocol.internal.effects.EventId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;

/** The {@link GroupHandle} of a node that hosts a replica of the group. */
public final class LocalGroupHandle<C, R> implements GroupHandle<C, R>, ReplicaIdentity.Holder {
    private static final Duration BUSY_ALLOWANCE = Duration.ofMinutes(1);
    private static final String STOPPING = "this node stops";

    /** Actor name prefix. Group names contain no dot, so it cannot clash with a group's actor. */
    private static final String ACTOR_PREFIX = "ringfence.group-";

    /** The empty outboxes of a placement table, or its backup, would mislead. */
    private static final Rejection PARTITIONED =
            new Rejection.BadRequest(
                    "the group has partitions: use ReplicaHost.partitioned for their outboxes, and"
                            + " ringfence backup to save them");

    private final ActorSystem<?> system;
    private final GroupContext shared;
    private final Requester<C, R> requester;
    private final Watches<C, R> watches;
    private final Optional<Inspector> inspector;
    private final LocalOutboxes<C, R> outboxes;
    private final GroupActorMessage.Refs refs;
    private final CompletableFuture<?> end;
    private final ActorRef<GroupActorMessage> actor;
    private volatile MemberGuard guard =
            (change, within) -> CompletableFuture.completedFuture(Optional.empty());
    private volatile boolean isTable;
    private ActorRef<GroupMessage<C, R>> ref;

    /** Says why a membership change must not be made. */
    public interface MemberGuard {
        CompletionStage<Optional<Rejection>> whyNot(MemberChange change, Duration within);
    }

    public LocalGroupHandle(
            ActorSystem<?> system,
            GroupContext shared,
            StateMachine<?, C, R> machine,
            ActorRef<GroupActorMessage> actor,
            GroupActorMessage.Refs refs) {
        this.actor = actor;
        this.system = system;
        this.shared = shared;
        Executor dispatcher =
                system.dispatchers().lookup(DispatcherSelector.fromConfig("ringfence.dispatcher"));
        Callbacks callbacks = new Callbacks(shared.group(), dispatcher);
        Executor afterOutcomes = callbacks::afterOutcomes;
        this.requester =
                new Requester<>(
                        callbacks,
                        machine.codec(),
                        shared.settings().leader().commandBytesMax(),
                        system,
                        request -> refs.take(request, afterOutcomes));
        this.watches = new Watches<>(requester, this::hasStopped);
        this.refs = refs;
        requester.observeBy(shared.traces());
        this.inspector =
                shared.settings().groups().inspector()
                        ? Optional.of(new Inspector(shared, machine))
                        : Optional.empty();
        this.outboxes = new LocalOutboxes<>(shared, machine, requester);
        if (shared.storage().hasFeed()) outboxes.tendFeed();
        this.end = system.getWhenTerminated().toCompletableFuture();
    }

    /** Whether this node's replica has failed or halted. */
    public boolean hasStopped() {
        return shared.published().stopped().isPresent();
    }

    @Override
    public CompletionStage<Outcome<R>> submit(C command, Duration within) {
        return requester.submit(command, within);
    }

    @Override
    public CompletionStage<Outcome<R>> submit(
            C command, Map<String, String> metadata, Duration within) {
        return requester.submit(command, metadata, within);
    }

    @Override
    public GroupSession<C, R> session() {
        return new SessionRequester<>(
                requester, shared.budget().requestBytes(shared.settings().leader()));
    }

    @Override
    public CompletionStage<Outcome<OpenedSession>> openSession(Duration within) {
        return requester.openSession(within);
    }

    @Override
    public CompletionStage<Outcome<EntryId>> closeSession(EntryId session, Duration within) {
        return requester.closeSession(session, within);
    }

    @Override
    public CompletionStage<Outcome<R>> submit(C command, InSession session, Duration within) {
        return requester.submit(command, session, within);
    }

    @Override
    public CompletionStage<Outcome<R>> query(C query, Duration within) {
        return query(query, Consistency.LINEARIZABLE, within);
    }

    @Override
    public CompletionStage<Outcome<R>> query(C query, Consistency consistency, Duration within) {
        return requester.query(query, consistency, within);
    }

    @Override
    public CompletionStage<Outcome<Changes<R>>> changes(C query, Index from, Duration within) {
        return watches.changes(query, from, within);
    }

    @Override
    public Source<Change<R>, NotUsed> watch(C query, Index from) {
        return watches.watch(query, from);
    }

    @Override
    public CompletionStage<Outcome<EntryId>> snapshot(Duration within) {
        return requester.requestEntry(new Operation.Mark(), within);
    }

    @Override
    public CompletionStage<Outcome<GroupBackup>> backup(Duration within) {
        Deadline deadline = Deadline.after(within);
        return snapshot(within)
                .thenCompose(
                        marked ->
                                marked instanceof Outcome.Done<EntryId> done
                                        ? backup(done.result().index(), deadline.left())
                                        : CompletableFuture.completedFuture(
                                                Requester.notDone(marked)));
    }

    @Override
    public CompletionStage<Outcome<GroupBackup>> backup(Index from, Duration within) {
        if (isTable) return Requester.rejected(PARTITIONED);
        Optional<String> stopped = shared.published().stopped();
        if (stopped.isPresent()) return Requester.rejected(new Rejection.NotServing(stopped.get()));
        Callbacks callbacks = requester.callbacks();
        Backups backups = new Backups(system, shared, refs.replica(), callbacks);
        return callbacks.deliver(backups.from(from, Deadline.after(within)));
    }

    @Override
    public CompletionStage<Outcome<EntryId>> newEpoch(Duration within) {
        return requester.requestEntry(new Operation.Promote(), within);
    }

    @Override
    public CompletionStage<Outcome<EntryId>> stepDown(Duration within) {
        return requester.requestEntry(new Operation.StepDown(), within);
    }

    /** Asks for the creation of this group, and waits until it serves. */
    CompletionStage<Outcome<String>> initialize(Duration within) {
        GroupCreation creation = GroupCreation.of(system, shared.group());
        return new Initialization(shared, creation, within).start();
    }

    @Override
    public CompletionStage<Outcome<EntryId>> activate(Duration within) {
        if (!shared.isPartition()) return requester.requestEntry(new Operation.Activate(), within);
        return Requester.rejected(
                new Rejection.BadRequest(
                        "a release is activated for all partitions at once: name the group, and no"
                                + " partition"));
    }

    @Override
    public CompletionStage<Outcome<Members>> members(Duration within) {
        return membersRequest(new Operation.Members(), within);
    }

    @Override
    public CompletionStage<Outcome<Members>> change(
            MemberChange change, Optional<EntryId> ifAt, Duration within) {
        Operation operation = new Operation.ChangeMembers(MembersFormat.encode(change, ifAt));
        Deadline deadline = Deadline.after(within);
        Function<Optional<Rejection>, CompletionStage<Outcome<Members>>> send =
                why ->
                        why.isPresent()
                                ? Requester.rejected(why.get())
                                : membersRequest(operation, deadline.left());
        return Callbacks.detached(guard.whyNot(change, within).thenCompose(send));
    }

    public void guardMembers(MemberGuard by) {
        guard = by;
    }

    public void markAsTable() {
        isTable = true;
    }

    @Override
    public ReplicaIdentity identity() {
        return shared.identity();
    }

    public RunningReplica<C, R> running() {
        return new RunningReplica<>(shared, this, actor, refs, requester, outboxes.machine());
    }

    private CompletionStage<Outcome<Members>> membersRequest(Operation operation, Duration within) {
        return requester
                .send(operation, within)
                .thenApply(outcome -> Requester.mapped(outcome, MembersFormat::members));
    }

    @Override
    public CompletionStage<Outcome<EntryId>> transfer(String to, Duration within) {
        ReplicaId replica;
        try {
            replica = ReplicaId.of(to);
        } catch (IllegalArgumentException e) {
            return Requester.rejected(new Rejection.BadRequest(String.valueOf(e.getMessage())));
        }
        Duration limit = Deadline.bounded(within);
        // This node may be leaving, in which case the transfer continues without it.
        return this.<LeaderManagerMessage, LeaderManagerMessage.Transferred>ask(
                        refs.leadership(),
                        replyTo ->
                                new LeaderManagerMessage.Transfer(
                                        replica, limit.toMillis(), replyTo),
                        limit.plus(shared.settings().statusTimeout()))
                .handle(LocalGroupHandle::transferred);
    }

    private static Outcome<EntryId> transferred(
            LeaderManagerMessage.Transferred response, Throwable failure) {
        return failure == null
                ? Requester.entry(response.outcome())
                : new Outcome.Unknown<>("no answer: " + failure.getCause().getMessage());
    }

    @Override
    public CompletionStage<ReplicaStatus> status() {
        return this.<StatusMessage, StatusMessage.Reported>ask(
                        refs.status(), StatusMessage.Report::new, statusAskTimeout())
                .thenApply(StatusMessage.Reported::status);
    }

    @Override
    public CompletionStage<List<ReplicaStatus>> cluster() {
        return ask(refs.status(), StatusMessage.ReportAll::new, statusAskTimeout());
    }

    /** Fails on termination of the actor system, because neither a reply nor a timeout follows. */
    private <M, A> CompletableFuture<A> ask(
            ActorRef<M> target, Function<ActorRef<A>, M> request, Duration within) {
        CompletableFuture<A> answer =
                AskPattern.<M, A>ask(target, request::apply, within, system.scheduler())
                        .toCompletableFuture();
        return requester
                .callbacks()
                .deliver(CompletableFuture.anyOf(answer, end))
                .thenApply(
                        any -> {
                            if (!answer.isDone()) throw new IllegalStateException(STOPPING);
                            return answer.join();
                        });
    }

    /** The actor always responds, but late while the node starts or is short of CPU. */
    private Duration statusAskTimeout() {
        return shared.settings().statusTimeout().multipliedBy(4).plus(BUSY_ALLOWANCE);
    }

    @Override
    public Registration whileLeading(String name, LeaderTask task) {
        if (HostSetup.isTrial(system)) return () -> {};
        return LeaderTaskRunner.start(
                shared.group() + "-" + name,
                task,
                shared.published(),
                shared.settings().groups().slowCall());
    }

    @Override
    public <E> Registration deliver(EventSourced<?, C, E, R> machine, Outbox<E, C> outbox) {
        if (HostSetup.isTrial(system)) return () -> {};
        return outboxes.deliver(machine, outbox);
    }

    @Override
    public CompletionStage<Outcome<List<OutboxStatus>>> outboxes(Duration within) {
        return isTable ? Requester.rejected(PARTITIONED) : LocalOutboxes.status(this, within);
    }

    @Override
    public CompletionStage<Outcome<EntryId>> skip(String outbox, EntryId upTo, Duration within) {
        return outboxes.skip(this, outbox, EventId.endOf(upTo), within);
    }

    @Override
    public CompletionStage<Outcome<EntryId>> skip(
            String outbox, EntryId upTo, int position, Duration within) {
        if (position >= 0) return outboxes.skip(this, outbox, new EventId(upTo, position), within);
        return Requester.rejected(
                new Rejection.BadRequest("the position of an event must not be negative"));
    }

    @Override
    public CompletionStage<Outcome<EntryId>> acceptPosition(String outbox, Duration within) {
        return outboxes.acceptPosition(this, outbox, within);
    }

    @Override
    public CompletionStage<Outcome<EntryId>> retryDeadLetters(
            String outbox, Optional<String> event, Duration within) {
        return outboxes.changeDeadLetters(
                this, event.isPresent() ? Kind.RETRY : Kind.RETRY_ALL, outbox, event, within);
    }

    @Override
    public CompletionStage<Outcome<EntryId>> dropDeadLetters(
            String outbox, Optional<String> event, Duration within) {
        return outboxes.changeDeadLetters(
                this, event.isPresent() ? Kind.DROP : Kind.DROP_ALL, outbox, event, within);
    }

    /** Each handle of a node is one of these. */
    public static <C, R> LocalGroupHandle<C, R> of(GroupHandle<C, R> handle) {
        return (LocalGroupHandle<C, R>) handle;
    }

    /** Empty unless {@code ringfence.inspector} is on. */
    public Optional<Inspector> inspector() {
        return inspector;
    }

    /** The longest time without a leader that this node's settings allow. */
    public FailoverBound failoverBound() {
        return FailoverBound.of(system.settings().config());
    }

    @Override
    public ServingState serving() {
        return shared.published().serving();
    }

    @Override
    public void subscribeServing(ActorRef<ServingState> subscriber) {
        refs.router().tell(new RouterMessage.SubscribeServing(subscriber));
    }

    @Override
    public synchronized ActorRef<GroupMessage<C, R>> ref() {
        if (ref == null) {
            ref =
                    system.systemActorOf(
                            GroupBehavior.create(
                                    requester,
                                    (context, subscriber) -> subscribeServing(subscriber)),
                            ACTOR_PREFIX + shared.group(),
                            Props.empty());
        }
        return ref;
    }
}
