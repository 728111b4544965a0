package io.ringfence;

import akka.Done;
import akka.NotUsed;
import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Behaviors;
import akka.stream.javadsl.Source;
import io.micrometer.observation.ObservationRegistry;
import io.ringfence.api.Change;
import io.ringfence.api.Changes;
import io.ringfence.api.Consistency;
import io.ringfence.api.EventSourced;
import io.ringfence.api.GroupSession;
import io.ringfence.api.Outcome;
import io.ringfence.api.StateMachine;
import io.ringfence.api.Submitter;
import io.ringfence.api.internal.EventSourcedMachine;
import io.ringfence.api.internal.Facade;
import io.ringfence.api.internal.client.Callbacks;
import io.ringfence.api.internal.client.Deadline;
import io.ringfence.api.internal.client.Requester;
import io.ringfence.api.internal.client.SessionRequester;
import io.ringfence.api.internal.client.Watches;
import io.ringfence.internal.definition.CurrentHandle;
import io.ringfence.internal.replica.context.GroupCreation;
import io.ringfence.internal.replica.context.Groups;
import io.ringfence.internal.replica.group.LocalGroupHandle;
import io.ringfence.internal.replica.group.Poisoned;
import io.ringfence.internal.replica.group.Removed;
import io.ringfence.internal.replica.metrics.Traces;
import io.ringfence.outbox.Outbox;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.ServingState;
import io.ringfence.protocol.internal.effects.Metadata;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * One group of a {@link ReplicaHost}. It stays valid when the host replaces its actor system. Safe
 * for use by any thread.
 *
 * @param <C> commands and queries
 * @param <R> replies
 */
public final class HostedGroup<C, R> extends Facade<CurrentHandle<C, R>>
        implements Submitter<C, R> {
    private static final int STATUS_SECONDS = 5;
    private static final ServingState STARTING =
            new ServingState.NotServing("the node is starting");
    private static final ServingState LEAVING =
            new ServingState.NotServing("the node leaves the cluster");
    private static final ServingState.NotServing CLOSED =
            new ServingState.NotServing("the host is closed");

    private final Group<?, C, R> group;
    private final BooleanSupplier isClosing;
    private final Callbacks callbacks;
    private final Traces traces;
    private final List<Consumer<ServingState>> listeners = new CopyOnWriteArrayList<>();
    private final Registrations<C, R> registrations = new Registrations<>();
    private final Set<String> outboxes = ConcurrentHashMap.newKeySet();
    private final Optional<HostedPartitions<?, ?>> partitions;
    private SessionRequester<C, R> session;
    private GroupHandle<C, R> sessionHandle;
    private volatile CompletableFuture<GroupHandle<C, R>> handle = new CompletableFuture<>();

    private final CompletableFuture<Optional<GroupHandle<C, R>>> ended = new CompletableFuture<>();
    private volatile GroupCreation creation;
    private volatile ServingState unavailableState = STARTING;
    private volatile Optional<CoordinatedShutdown> lastSystem = Optional.empty();
    private volatile Optional<GroupHandle<C, R>> lastHandle = Optional.empty();

    /** {@code isClosing} is true once the host is closing, so that no actor system follows. */
    HostedGroup(Group<?, C, R> group, BooleanSupplier isClosing, ObservationRegistry observations) {
        this(group, isClosing, observations, Optional.empty());
    }

    /** {@code partitions} is present if this group is their placement table. */
    HostedGroup(
            Group<?, C, R> group,
            BooleanSupplier isClosing,
            ObservationRegistry observations,
            Optional<HostedPartitions<?, ?>> partitions) {
        this.partitions = partitions;
        this.traces = new Traces(observations, group.name());
        this.group = group;
        this.isClosing = isClosing;
        this.callbacks = new Callbacks(group.name());
    }

    public String name() {
        return group.name();
    }

    /** The state machine that this node's replica runs. */
    public StateMachine<?, C, R> machine() {
        return Groups.machine(group);
    }

    Group<?, C, R> description() {
        return group;
    }

    /** Keeps the application's callbacks off the threads of the actors. */
    <T> CompletionStage<T> delivered(CompletionStage<T> result) {
        return callbacks.deliver(result.toCompletableFuture());
    }

    /**
     * Present for a group with partitions. Use it for the data, the status and the outboxes: of the
     * methods here, only {@link #readiness} covers the partitions, and the others concern the small
     * group that places them.
     */
    public Optional<HostedPartitions<?, ?>> partitions() {
        return partitions;
    }

    /** Starts the group on a new actor system. */
    GroupHandle<C, R> start(ActorSystem<?> next) {
        creation = GroupCreation.of(next, name());
        partitions.ifPresent(all -> all.start(next));
        CompletableFuture<GroupHandle<C, R>> awaited = handle;
        CoordinatedShutdown shutdown = CoordinatedShutdown.get(next);
        lastSystem = Optional.of(shutdown);
        GroupHandle<C, R> here = Ringfence.get(next).init(group);
        lastHandle = Optional.of(here);
        registrations.moveTo(here);
        here.subscribeServing(
                next.systemActorOf(
                        servingListener(),
                        "ringfence-host-serving-" + group.name(),
                        Props.empty()));
        CompletableFuture<Done> offered = new CompletableFuture<>();
        shutdown.addTask(
                CoordinatedShutdown.PhaseBeforeServiceUnbind(),
                "ringfence-host-waits-" + group.name(),
                () -> {
                    unavailableState = LEAVING;
                    // New requests wait for the next handle, because this one's actors stop.
                    offered.thenRun(() -> handle = new CompletableFuture<>());
                    return CompletableFuture.completedFuture(Done.getInstance());
                });
        // If shutdown has started, the task may never run: requests wait for the next handle.
        if (shutdown.getShutdownReason().isPresent()) return here;
        offered.complete(Done.getInstance());
        awaited.complete(here);
        return here;
    }

    /** Records why the host has no actor system. */
    void unavailable(ServingState why) {
        unavailableState = why;
    }

    /** Called when the host has stopped, so that no other actor system follows. */
    void end() {
        if (unavailableState instanceof ServingState.NotServing) unavailableState = CLOSED;
        ended.complete(Optional.empty());
    }

    boolean hasEnded() {
        return ended.isDone();
    }

    /** The handle once there is one; empty if the host stops first. */
    private CompletableFuture<Optional<GroupHandle<C, R>>> unlessEnded(
            CompletableFuture<GroupHandle<C, R>> awaited) {
        if (ended.isDone()) return ended.copy();
        CompletableFuture<Optional<GroupHandle<C, R>>> some = awaited.thenApply(Optional::of);
        return some.isDone() ? some : some.applyToEither(ended, Function.identity());
    }

    /** The serving state while there is no handle. */
    private ServingState stateWithoutHandle() {
        Object reason = lastSystem.flatMap(CoordinatedShutdown::getShutdownReason).orElse(null);
        if (reason instanceof Removed removed) return new ServingState.NotServing(removed.cause());
        if (!(reason instanceof Poisoned last)) return unavailableState;
        // The actor system stops with its last group, and this one may have failed before.
        return lastHandle
                .map(GroupHandle::serving)
                .filter(ServingState.Poisoned.class::isInstance)
                .orElseGet(() -> new ServingState.Poisoned(last.cause()));
    }

    private String unavailableReason() {
        ServingState state = stateWithoutHandle();
        return state instanceof ServingState.Poisoned failed
                ? failed.cause()
                : ((ServingState.NotServing) state).reason();
    }

    private Behavior<ServingState> servingListener() {
        return Behaviors.receive(ServingState.class)
                .onAnyMessage(
                        serving -> {
                            listeners.forEach(follower -> follower.accept(serving));
                            return Behaviors.same();
                        })
                .onSignal(
                        PostStop.class,
                        stopped -> {
                            listeners.forEach(follower -> follower.accept(stateWithoutHandle()));
                            return Behaviors.same();
                        })
                .build();
    }

    /**
     * Reports each later change of the serving state, also after the host has replaced its actor
     * system.
     *
     * @param follower must not block
     */
    public void followServing(Consumer<ServingState> follower) {
        listeners.add(follower);
    }

    /**
     * Like {@link GroupHandle#whileLeading}, but the registration survives a restart of the actor
     * system.
     */
    public Registration whileLeading(String name, LeaderTask task) {
        Objects.requireNonNull(task, "task");
        return registrations.add(here -> here.whileLeading(name, task));
    }

    /**
     * Like {@link GroupHandle#deliver}, but the registration survives a restart of the actor
     * system.
     */
    public <E> Registration deliver(EventSourced<?, C, E, R> machine, Outbox<E, C> outbox) {
        // Checked here too, because there may be no actor system yet.
        EventSourcedMachine.require(name(), Groups.machine(group), machine);
        return addHandler(outbox.name(), here -> here.deliver(machine, outbox));
    }

    /** Registers the handler of that outbox with the handle of each actor system. */
    Registration addHandler(String outbox, Function<GroupHandle<C, R>, Registration> registering) {
        if (!outboxes.add(outbox)) {
            throw new IllegalArgumentException("the outbox " + outbox + " already has a handler");
        }
        Registration registered = registrations.add(registering);
        AtomicBoolean closed = new AtomicBoolean();
        return () -> {
            if (closed.getAndSet(true)) return;
            registered.close();
            outboxes.remove(outbox);
        };
    }

    @Override
    protected CurrentHandle<C, R> internals() {
        return this::current;
    }

    Optional<GroupHandle<C, R>> current() {
        return ended.isDone() ? Optional.empty() : Optional.ofNullable(handle.getNow(null));
    }

    /** What this node knows of the leader now. */
    public ServingState serving() {
        GroupHandle<C, R> here = handle.getNow(null);
        return here == null ? stateWithoutHandle() : here.serving();
    }

    /**
     * Returns the readiness of this group alone, as {@code /groups/NAME/health/ready} reports it.
     * Completes within 5 s, and never exceptionally.
     */
    public CompletionStage<Readiness> readiness() {
        GroupHandle<C, R> here = handle.getNow(null);
        if (here == null) {
            return CompletableFuture.completedFuture(Readiness.not(unavailableReason()));
        }
        if (here.serving() instanceof ServingState.Poisoned failed) {
            return CompletableFuture.completedFuture(Readiness.not(failed.cause()));
        }
        return inTime(
                here.status().thenApply(status -> readiness(here.serving(), status)),
                failure -> Readiness.not("the replica did not report its status: " + failure));
    }

    private Readiness readiness(ServingState serving, ReplicaStatus status) {
        Readiness own = Readiness.of(serving, status);
        if (partitions.isEmpty() || serving instanceof ServingState.Poisoned) return own;
        boolean serves = serving instanceof ServingState.Serving;
        // Only three or five nodes vote in the placement table.
        boolean learns = serves && status.replicaRole() == ReplicaRole.LEARNER;
        return partitions
                .get()
                .readiness(serves, new Readiness(own.ready() || learns, own.reason()))
                .withWarning(status);
    }

    private <T> CompletionStage<T> inTime(
            CompletionStage<T> status, Function<Throwable, T> otherwise) {
        return callbacks.deliver(
                status.toCompletableFuture()
                        .orTimeout(STATUS_SECONDS, TimeUnit.SECONDS)
                        .exceptionally(otherwise));
    }

    /**
     * Returns whether all these groups are ready. With several groups, the reason names each group
     * that is not. A group that awaits its bootstrap does not count while another is ready, so that
     * a rolling upgrade can add it. Completes within 5 s, and never exceptionally.
     */
    public static CompletionStage<Readiness> readinessOf(List<HostedGroup<?, ?>> groups) {
        if (groups.size() == 1) return groups.get(0).readiness();
        List<CompletableFuture<GroupReadiness>> parts =
                groups.stream().map(HostedGroup::part).toList();
        return CompletableFuture.allOf(parts.toArray(CompletableFuture<?>[]::new))
                .thenApply(done -> parts.stream().map(CompletableFuture::join).toList())
                .thenApply(GroupReadiness::combine);
    }

    private CompletableFuture<GroupReadiness> part() {
        return readiness()
                .thenCombine(isNew(), (own, isNew) -> new GroupReadiness(name(), own, isNew))
                .toCompletableFuture();
    }

    /** Asks the other replicas, because a wiped replica looks like that of a new group. */
    private CompletionStage<Boolean> isNew() {
        GroupHandle<C, R> here = handle.getNow(null);
        if (here == null
                || !(here.serving() instanceof ServingState.NotServing)
                || creation.isLeftOutOfRestore()) {
            return CompletableFuture.completedFuture(false);
        }
        return inTime(
                here.cluster()
                        .thenApply(all -> all.stream().map(ReplicaStatus::replicaRole).toList())
                        .thenApply(GroupReadiness::isNew),
                failure -> false);
    }

    /**
     * Submits a command that is applied exactly once, also across leader changes, like {@link
     * GroupSession#submit}. It also waits while this node is not a cluster member. The outcome is
     * {@code Unknown} when {@code within} has passed, or when the cluster downed this node after
     * the command was sent.
     */
    @Override
    public CompletionStage<Outcome<R>> submit(C command, Duration within) {
        return submit(command, Map.of(), within);
    }

    /** Submits a command with metadata: see {@link GroupHandle#submit(Object, Map, Duration)}. */
    public CompletionStage<Outcome<R>> submit(
            C command, Map<String, String> metadata, Duration within) {
        Deadline deadline = Deadline.after(within);
        return traces.submit(
                command,
                metadata,
                all -> request(deadline, here -> submit(here, command, all, deadline)));
    }

    private CompletionStage<Outcome<R>> submit(
            GroupHandle<C, R> here, C command, Metadata metadata, Deadline deadline) {
        SessionRequester<C, R> used = session(here, null);
        return used.submit(command, metadata, deadline)
                .thenCompose(
                        outcome ->
                                SessionRequester.hasExpired(outcome)
                                        ? session(here, used).submit(command, metadata, deadline)
                                        : CompletableFuture.completedFuture(outcome));
    }

    /** The session on that actor system. Opens another one if the current one has expired. */
    private synchronized SessionRequester<C, R> session(
            GroupHandle<C, R> here, SessionRequester<C, R> expired) {
        if (sessionHandle != here || session == expired) {
            session = (SessionRequester<C, R>) here.session();
        }
        sessionHandle = here;
        return session;
    }

    /** Like {@link GroupHandle#query}. Also waits while this node is not a cluster member. */
    public CompletionStage<Outcome<R>> query(C query, Duration within) {
        return query(query, Consistency.LINEARIZABLE, within);
    }

    /** Like {@link #query(Object, Duration)}, with the given consistency. */
    public CompletionStage<Outcome<R>> query(C query, Consistency consistency, Duration within) {
        Deadline deadline = Deadline.after(within);
        return request(deadline, here -> here.query(query, consistency, deadline.left()));
    }

    /** Like {@link GroupHandle#changes}. Also waits while this node is not a cluster member. */
    public CompletionStage<Outcome<Changes<R>>> changes(C query, Index from, Duration within) {
        Deadline deadline = Deadline.after(within);
        return request(deadline, here -> here.changes(query, from, deadline.left()));
    }

    /**
     * Like {@link GroupHandle#watch}, but the stream continues when the host replaces its actor
     * system, unless the stream runs on that system. It completes when the host is closed.
     */
    public Source<Change<R>, NotUsed> watch(C query, Index from) {
        return new Watches.Feed<R>(
                        (next, within) -> changes(query, next, within),
                        () -> hasEnded() && !hasStoppedReplica(),
                        this::hasStoppedReplica)
                .from(from);
    }

    private boolean hasStoppedReplica() {
        return serving() instanceof ServingState.Poisoned
                || lastHandle
                        .filter(here -> ((LocalGroupHandle<C, R>) here).hasStopped())
                        .isPresent();
    }

    /**
     * The handle on the current actor system, once there is one. Do not keep the result, because
     * the host replaces it after the cluster has downed this node. Fails with an {@link
     * IllegalStateException} when the host is closed.
     */
    public CompletionStage<GroupHandle<C, R>> handle() {
        Supplier<RuntimeException> closed = () -> new IllegalStateException(unavailableReason());
        return callbacks.deliver(unlessEnded(handle).thenApply(here -> here.orElseThrow(closed)));
    }

    /** Retries on the next actor system if the current one rejects the request and is replaced. */
    <T> CompletionStage<Outcome<T>> request(
            Deadline deadline, Function<GroupHandle<C, R>, CompletionStage<Outcome<T>>> send) {
        CompletableFuture<GroupHandle<C, R>> used = handle;
        return callbacks
                .until(deadline, callbacks.deliver(unlessEnded(used)), Optional.empty())
                .thenCompose(here -> here.map(send).orElseGet(this::rejectedAsUnavailable))
                .thenCompose(
                        outcome ->
                                isNotServing(outcome) && !deadline.isOver() && isReplaced(used)
                                        ? request(deadline, send)
                                        : CompletableFuture.completedFuture(withCause(outcome)));
    }

    /** Adds the failure of this node's replica, if any, to a {@code NotServing} rejection. */
    private <T> Outcome<T> withCause(Outcome<T> outcome) {
        if (outcome instanceof Outcome.Rejected<T> rejected
                && rejected.rejection() instanceof Rejection.NotServing none
                && serving() instanceof ServingState.Poisoned failed
                && !none.reason().contains(failed.cause())) {
            String reason = none.reason() + "; the replica on this node failed: " + failed.cause();
            return new Outcome.Rejected<>(new Rejection.NotServing(reason));
        }
        return outcome;
    }

    private static boolean isNotServing(Outcome<?> outcome) {
        return outcome instanceof Outcome.Rejected<?> rejected
                && rejected.rejection() instanceof Rejection.NotServing;
    }

    @SuppressWarnings("ReferenceEquality") // identity is intended
    private boolean isReplaced(CompletableFuture<GroupHandle<C, R>> used) {
        return used != handle && !isClosing.getAsBoolean();
    }

    private <T> CompletionStage<Outcome<T>> rejectedAsUnavailable() {
        return Requester.rejected(new Rejection.NotServing(unavailableReason()));
    }
}
