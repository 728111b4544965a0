package io.ringfence;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import io.micrometer.observation.ObservationRegistry;
import io.ringfence.api.Consistency;
import io.ringfence.api.EventSourced;
import io.ringfence.api.GroupClient;
import io.ringfence.api.GroupMessage;
import io.ringfence.api.Outcome;
import io.ringfence.api.PartitionedClient;
import io.ringfence.api.StateMachine;
import io.ringfence.api.internal.EventSourcedMachine;
import io.ringfence.api.internal.Facade;
import io.ringfence.api.internal.Internals;
import io.ringfence.api.internal.client.Callbacks;
import io.ringfence.api.internal.client.Deadline;
import io.ringfence.api.internal.client.PartitionRouter;
import io.ringfence.api.internal.client.Requester;
import io.ringfence.entity.Entity;
import io.ringfence.entity.EntityClient;
import io.ringfence.entity.internal.EntityReply;
import io.ringfence.entity.internal.Kind;
import io.ringfence.entity.internal.client.KindClient;
import io.ringfence.internal.node.NodeGroups;
import io.ringfence.internal.node.calls.FeedCall;
import io.ringfence.internal.node.calls.Freezing;
import io.ringfence.internal.node.calls.OperatorCall.Action;
import io.ringfence.internal.node.calls.OutboxChange;
import io.ringfence.internal.node.calls.PartitionOperations;
import io.ringfence.internal.node.calls.Purge;
import io.ringfence.internal.node.partition.NodePartitions;
import io.ringfence.internal.replica.context.Groups;
import io.ringfence.internal.replica.entity.EntityMachine;
import io.ringfence.internal.replica.group.FeedCommands;
import io.ringfence.internal.replica.metrics.Traces;
import io.ringfence.outbox.Outbox;
import io.ringfence.outbox.OutboxStatus;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Rejection;
import io.ringfence.table.StateTable;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The partitions of one group of a {@link ReplicaHost}. It stays valid when the host replaces its
 * actor system, but the results of {@link #forKey}, {@link #partitions} and {@link #ref} do not.
 * Thread-safe.
 *
 * @param <C> commands and queries
 * @param <R> replies
 */
public final class HostedPartitions<C, R> extends Facade<PartitionOperations<C, R>>
        implements PartitionedClient<C, R> {
    private final Group<?, C, R> group;
    private final Path directory;
    private final Traces traces;
    private final HostedGroup<?, ?> table;
    private final Map<String, EntityClient<?, ?, ?>> entities = new ConcurrentHashMap<>();
    private final StateMachine<?, C, R> machine;
    private final PartitionOperations<C, R> operations;

    HostedPartitions(
            Group<?, C, R> group,
            Path directory,
            BooleanSupplier isClosing,
            ObservationRegistry observations) {
        this.group = group;
        this.directory = directory;
        this.traces = new Traces(observations, group.name());
        this.table =
                new HostedGroup<>(
                        NodeGroups.tableOf(group), isClosing, observations, Optional.of(this));
        this.machine = Groups.machine(group);
        this.operations = new PartitionOperations<>(group, EntityMachine.in(machine), new Table());
    }

    private final class Table implements PartitionOperations.Table {
        @Override
        public boolean isRunning() {
            return table.current().isPresent();
        }

        @Override
        public Registration addHandler(String outbox, Supplier<Registration> registering) {
            return table.addHandler(outbox, handle -> registering.get());
        }
    }

    StateMachine<?, C, R> machine() {
        return machine;
    }

    Group<?, C, R> description() {
        return group;
    }

    HostedGroup<?, ?> table() {
        return table;
    }

    void start(ActorSystem<?> next) {
        operations.moveTo(Ringfence.get(next).partitions(group, directory, operations::url));
    }

    /** The client of that kind of entity, if this group has the kind. */
    @SuppressWarnings("unchecked") // a name belongs to one kind
    <S, D, E, A> Optional<EntityClient<S, D, A>> entities(
            Class<? extends Entity<S, D, E, A>> type, Supplier<ActorSystem<?>> system) {
        return EntityMachine.in(machine)
                .flatMap(all -> all.kinds().ofClass(type))
                .map(kind -> entities.computeIfAbsent(kind.name(), any -> client(kind, system)))
                .map(client -> (EntityClient<S, D, A>) client);
    }

    @SuppressWarnings("unchecked") // each group of entities has these types
    private EntityClient<?, ?, ?> client(Kind<?, ?, ?, ?> kind, Supplier<ActorSystem<?>> system) {
        var partitions = (PartitionedClient<Object, EntityReply>) this;
        return new KindClient<>(group.name(), kind, partitions, system, table::hasEnded);
    }

    Readiness readiness(boolean tableServes, Readiness ofTable) {
        return operations.latest().readiness(tableServes, ofTable);
    }

    /** The number of partitions. */
    public int count() {
        return group.partitions();
    }

    /** Waits while this node is not a cluster member. */
    private <T> CompletionStage<Outcome<T>> request(
            Deadline deadline, Function<PartitionRouter<C, R>, CompletionStage<Outcome<T>>> send) {
        return table.request(deadline, handle -> send.apply(operations.latest().router()));
    }

    /** For what the router itself does not return as an outcome. */
    private CompletionStage<Outcome<PartitionRouter<C, R>>> router(Deadline deadline) {
        return request(
                deadline,
                router ->
                        CompletableFuture.completedFuture(
                                new Outcome.Done<>(router, EntryId.ZERO)));
    }

    @Override
    public CompletionStage<Outcome<R>> submit(C command, Duration within) {
        return submit(command, Map.of(), within);
    }

    @Override
    public CompletionStage<Outcome<R>> submit(
            C command, Map<String, String> metadata, Duration within) {
        Deadline deadline = Deadline.after(within);
        return traces.submit(
                command,
                metadata,
                all -> request(deadline, router -> router.submit(command, all, deadline)));
    }

    @Override
    public CompletionStage<Outcome<R>> query(C query, Consistency consistency, Duration within) {
        Deadline deadline = Deadline.after(within);
        return request(deadline, router -> router.query(query, consistency, deadline.left()));
    }

    @Override
    public CompletionStage<List<Outcome<R>>> queryAll(C query, Duration within) {
        Deadline deadline = Deadline.after(within);
        return router(deadline)
                .thenCompose(
                        router ->
                                router instanceof Outcome.Done<PartitionRouter<C, R>> ready
                                        ? ready.result().queryAll(query, deadline.left())
                                        : CompletableFuture.completedFuture(
                                                List.of(Requester.notDone(router))));
    }

    @Override
    public CompletionStage<GroupClient<C, R>> forKey(String key, Duration within) {
        Deadline deadline = Deadline.after(within);
        return router(deadline)
                .thenCompose(router -> router.orElseThrow().forKey(key, deadline.left()));
    }

    @Override
    public CompletionStage<List<GroupClient<C, R>>> partitions(Duration within) {
        Deadline deadline = Deadline.after(within);
        return router(deadline)
                .thenCompose(router -> router.orElseThrow().partitions(deadline.left()));
    }

    /**
     * {@inheritDoc}
     *
     * @throws IllegalStateException until {@link ReplicaSetup#start} has returned. Actors that
     *     start earlier use {@link io.ringfence.api.RingfenceClient#partitioned}
     */
    @Override
    public ActorRef<GroupMessage<C, R>> ref() {
        return operations.latest().router().ref();
    }

    /**
     * What the replicas of each partition report, whether or not this node has one. Waits for no
     * leader. Fails with an {@link IllegalStateException} when the host is closed.
     */
    public CompletionStage<List<PartitionStatus>> cluster() {
        return table.handle()
                .thenCompose(any -> table.delivered(operations.latest().statuses().all()));
    }

    /**
     * Calls {@link GroupHandle#outboxes} on every partition. Like the methods below, it has one
     * outcome for each partition, in their order, and never completes exceptionally.
     */
    public CompletionStage<List<Outcome<List<OutboxStatus>>>> outboxes(Duration within) {
        Deadline end = Deadline.after(within);
        return each(end, (node, p) -> node.statuses().outboxes(p, end));
    }

    /**
     * Calls {@link GroupHandle#acceptPosition} wherever an outbox has stopped. Each result is the
     * number of outboxes that have resumed.
     *
     * @param outbox empty for all outboxes but those that were rewound, and for all gaps in the
     *     messages between partitions
     */
    public CompletionStage<List<Outcome<Long>>> acceptPosition(
            Optional<String> outbox, Duration within) {
        return change(new OutboxChange(Action.ACCEPT, outbox), within);
    }

    /** Appends all dead letters of that outbox to it again. Each result is their number. */
    public CompletionStage<List<Outcome<Long>>> retryDeadLetters(String outbox, Duration within) {
        return change(new OutboxChange(Action.RETRY, Optional.of(outbox)), within);
    }

    /** Like {@link #retryDeadLetters}, but removes the dead letters. This cannot be undone. */
    public CompletionStage<List<Outcome<Long>>> dropDeadLetters(String outbox, Duration within) {
        return change(new OutboxChange(Action.DROP, Optional.of(outbox)), within);
    }

    /**
     * Makes a consumer get the kept events again. Each result is the number of events that then
     * wait. A {@code jdbc} consumer has stopped where the outcome is {@code Done}. Once all
     * partitions are done, remove what the events have written, and call {@link #acceptPosition}
     * with its name.
     *
     * @param to the time of the first event; empty for the oldest kept one
     */
    public CompletionStage<List<Outcome<Long>>> rewind(
            String consumer, Optional<Instant> to, Duration within) {
        return change(
                FeedCall.Action.REWIND,
                consumer,
                to.map(Instant::toEpochMilli).orElse(null),
                within);
    }

    /**
     * Removes an outbox of entities, or the history {@code table.NAME}, unless a node still has it.
     * For {@code kept.KIND}, it shortens the retention to that of the running release. Each result
     * is the number of events and dead letters that were given up. This cannot be undone.
     */
    public CompletionStage<List<Outcome<Long>>> removeOutbox(String outbox, Duration within) {
        return change(FeedCall.Action.REMOVE, outbox, null, within);
    }

    /**
     * Stops the writes to a group of entities until {@link #unfreeze}, also through restarts. A
     * partition that is {@code Done} rejects, as {@code Overloaded}, every later command that would
     * change it, from whichever node. Its timers wait, while reads, messages and outboxes continue.
     * Each result is the entry of the freeze. After {@code Unknown}, repeat the call.
     */
    public CompletionStage<List<Outcome<EntryId>>> freeze(Duration within) {
        return setFrozen(true, within);
    }

    /** Ends a {@link #freeze}, or that of a backup. Changes nothing if there is none. */
    public CompletionStage<List<Outcome<EntryId>>> unfreeze(Duration within) {
        return setFrozen(false, within);
    }

    private CompletionStage<List<Outcome<EntryId>>> setFrozen(boolean frozen, Duration within) {
        Deadline end = Deadline.after(within);
        return each(
                end,
                (node, p) ->
                        operations.kindNames().isEmpty()
                                ? Requester.rejected(new Rejection.BadRequest(Freezing.NO_ENTITIES))
                                : Freezing.until(end, frozen, operations.latestCalls(), p));
    }

    /** Calls {@link GroupHandle#snapshot} on every partition. They are not of one moment. */
    public CompletionStage<List<Outcome<EntryId>>> snapshot(Duration within) {
        Deadline end = Deadline.after(within);
        return each(end, (node, p) -> node.mark(p, end.left()));
    }

    /**
     * Removes what the nodes still store of deleted or replaced data: log entries, snapshots,
     * changes for watches, remembered replies, and the free pages and WAL of embedded databases. It
     * covers what was done before the call, needs all nodes, and can be repeated. Allow it minutes.
     *
     * <p>The result has a sentence for each place that may still have such data, such as a dead
     * letter or a history. After {@code Unknown} the purge is incomplete. Never completes
     * exceptionally. For personal data, use {@link #erase}.
     */
    public CompletionStage<Outcome<List<String>>> purge(Duration within) {
        return table.delivered(
                operations
                        .startPurge(within)
                        .outcome()
                        .thenApply(o -> o.map(Purge.Report::remaining)));
    }

    /**
     * Erases entities from all that Ringfence has written: it deletes them with their timers,
     * {@link #purge purges}, and deletes their rows from the tables and the histories. A key may be
     * that of an entity that was deleted earlier. The call needs all nodes, and can be repeated.
     * All its keys share one purge, and so do the calls that wait for one, on any node. Allow it
     * minutes.
     *
     * <p>{@code Done} means that the entities are gone. Its result has a sentence for each copy
     * that Ringfence cannot reach, such as a backup. {@code Unknown} names what remains, such as a
     * dead letter of one of the entities. After {@code Rejected} nothing was changed. Never
     * completes exceptionally.
     *
     * @param keys by the name of their kind, as in {@code Map.of("customer", List.of("ann"))}
     */
    public CompletionStage<Outcome<List<String>>> erase(
            Map<String, ? extends Collection<String>> keys, Duration within) {
        try {
            return table.delivered(
                    operations.startErasure(keys, within).outcome().thenApply(Purge::erased));
        } catch (IllegalArgumentException e) {
            return CompletableFuture.completedFuture(
                    new Outcome.Rejected<>(new Rejection.BadRequest(e.getMessage())));
        }
    }

    /**
     * Like {@link GroupHandle#activate}, for the release that all nodes run. Each partition follows
     * a moment later.
     */
    public CompletionStage<Outcome<EntryId>> activate(Duration within) {
        Deadline end = Deadline.after(within);
        return Callbacks.detached(table.request(end, handle -> handle.activate(end.left())));
    }

    private CompletionStage<List<Outcome<Long>>> change(OutboxChange change, Duration within) {
        Deadline end = Deadline.after(within);
        Function<Map<String, Long>, Long> sum = all -> all.values().stream().reduce(0L, Long::sum);
        return each(
                end,
                (node, p) ->
                        change.in(operations.latestCalls(), p, end)
                                .thenApply(done -> done.map(sum)));
    }

    private CompletionStage<List<Outcome<Long>>> change(
            FeedCall.Action action, String name, Long timeMillis, Duration within) {
        Deadline end = Deadline.after(within);
        FeedCall call = new FeedCall(action, name, timeMillis, end.left().toMillis());
        BiFunction<NodePartitions<C, R>, Integer, CompletionStage<Outcome<Long>>> send =
                (node, p) ->
                        call.send(operations.latestCalls(), p, end)
                                .thenApply(done -> done.map(FeedCommands.Result::events));
        return request(end, any -> call.check(operations.latestCalls()))
                .thenCompose(
                        checked -> {
                            if (checked instanceof Outcome.Done<?>) return each(end, send);
                            Outcome<Long> rejected = Requester.notDone(checked);
                            return CompletableFuture.completedFuture(
                                    Collections.nCopies(count(), rejected));
                        });
    }

    private <T> CompletionStage<List<Outcome<T>>> each(
            Deadline end,
            BiFunction<NodePartitions<C, R>, Integer, CompletionStage<Outcome<T>>> send) {
        return table.delivered(
                PartitionRouter.all(
                        count(), p -> request(end, any -> send.apply(operations.latest(), p))));
    }

    /**
     * Like {@link HostedGroup#deliver}, for every partition that this node leads. The handler is
     * called on a thread for each partition. A command that it returns is decided by the partition
     * of its key, to which it travels as a message if that is another one.
     */
    public <E> Registration deliver(EventSourced<?, C, E, R> machine, Outbox<E, C> outbox) {
        EventSourcedMachine.require(group.name(), this.machine, machine);
        return table.addHandler(
                outbox.name(),
                handle ->
                        operations
                                .latest()
                                .onEachReplica(
                                        replica -> replica.handle().deliver(machine, outbox)));
    }

    /**
     * Keeps a table up to date for every partition that this node leads. Every node needs it.
     * Prefer {@link ReplicaSetup#withTable}: until this call, a history lacks events and commands.
     *
     * @throws IllegalArgumentException if this group lacks the table's kind, or has a table of that
     *     name
     */
    public Registration addTable(StateTable<?> added) {
        return operations.addTable(Internals.of(added));
    }

    @Override
    protected PartitionOperations<C, R> internals() {
        return operations;
    }
}
