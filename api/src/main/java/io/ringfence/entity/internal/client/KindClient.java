package io.ringfence.entity.internal.client;

import akka.NotUsed;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Props;
import akka.stream.javadsl.Flow;
import akka.stream.javadsl.Source;
import io.ringfence.api.Change;
import io.ringfence.api.Changes;
import io.ringfence.api.Consistency;
import io.ringfence.api.Outcome;
import io.ringfence.api.PartitionedClient;
import io.ringfence.api.WatchEnded;
import io.ringfence.api.internal.FailureText;
import io.ringfence.api.internal.client.Callbacks;
import io.ringfence.api.internal.client.Deadline;
import io.ringfence.api.internal.client.Requester;
import io.ringfence.entity.EntityClient;
import io.ringfence.entity.EntityMessage;
import io.ringfence.entity.EntityResult;
import io.ringfence.entity.ImportProgress;
import io.ringfence.entity.ImportedEntity;
import io.ringfence.entity.internal.Awaited;
import io.ringfence.entity.internal.EntityReply;
import io.ringfence.entity.internal.Idempotent;
import io.ringfence.entity.internal.IfExists;
import io.ringfence.entity.internal.Kind;
import io.ringfence.entity.internal.encoding.EntityIds;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Rejection;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** The client of one kind, over the client of its group's partitions on a host or in a service. */
public final class KindClient<S, C, R> implements EntityClient<S, C, R> {
    private static final String WAITS = "ringfence.client.requests";
    private static final long RETRY_MILLIS = 100;
    private static final AtomicInteger ACTORS = new AtomicInteger();

    private final Kind<S, C, ?, R> kind;
    private final PartitionedClient<Object, EntityReply> partitions;
    private final Supplier<ActorSystem<?>> system;
    private final BooleanSupplier stopped;
    private final SharedPolls polls;
    private final KindScans<S> scans;
    private final int waitsMax;
    private final Semaphore waits;

    private ActorSystem<?> systemOfRef;
    private ActorRef<EntityMessage<S, C, R>> ref;

    /**
     * @param system the current actor system
     * @param stopped whether the host or the service has stopped for good
     */
    public KindClient(
            String group,
            Kind<S, C, ?, R> kind,
            PartitionedClient<Object, EntityReply> partitions,
            Supplier<ActorSystem<?>> system,
            BooleanSupplier stopped) {
        this.kind = kind;
        this.partitions = partitions;
        this.system = system;
        this.stopped = stopped;
        this.polls = new SharedPolls(partitions, new Callbacks(group), stopped);
        this.scans =
                new KindScans<>(
                        kind,
                        new MergedPages(kind.name(), partitions, stopped),
                        new Callbacks(group)::afterOutcomes);
        this.waitsMax = system.get().settings().config().getInt(WAITS);
        this.waits = new Semaphore(waitsMax);
    }

    @Override
    public CompletionStage<Outcome<R>> submit(
            C command, Map<String, String> metadata, Duration within) {
        return send(command, metadata, within);
    }

    @Override
    public CompletionStage<Outcome<R>> submit(
            C command, String idempotencyKey, Map<String, String> metadata, Duration within) {
        return once(command, idempotencyKey, sent -> send(sent, metadata, within));
    }

    private CompletionStage<Outcome<R>> send(
            Object sent, Map<String, String> metadata, Duration within) {
        return partitions.submit(sent, metadata, within).thenApply(o -> o.map(this::value));
    }

    private <T> CompletionStage<Outcome<T>> once(
            C command,
            String idempotencyKey,
            Function<Idempotent, CompletionStage<Outcome<T>>> request) {
        Idempotent sent;
        try {
            sent = Idempotent.of(command, idempotencyKey);
        } catch (IllegalArgumentException e) {
            return Requester.rejected(new Rejection.BadRequest(e.getMessage()));
        }
        return request.apply(sent);
    }

    @SuppressWarnings("unchecked") // the kind of the command has decoded it
    private R value(EntityReply reply) {
        return (R) ((EntityReply.Reply) reply).value();
    }

    @Override
    public CompletionStage<Outcome<R>> query(C query, Consistency consistency, Duration within) {
        return partitions.query(query, consistency, within).thenApply(o -> o.map(this::value));
    }

    @Override
    public CompletionStage<Outcome<Optional<R>>> queryIfExists(
            C query, Consistency consistency, Duration within) {
        return partitions
                .query(new IfExists(query), consistency, within)
                .thenApply(outcome -> outcome.map(this::valueIfExists));
    }

    private Optional<R> valueIfExists(EntityReply reply) {
        return reply instanceof EntityReply.State ? Optional.empty() : Optional.of(value(reply));
    }

    @Override
    public CompletionStage<Outcome<Optional<S>>> find(
            String key, Consistency consistency, Duration within) {
        return withFeed(() -> key, feed -> feed.find(consistency, within));
    }

    @Override
    public CompletionStage<Outcome<S>> state(String key, Consistency consistency, Duration within) {
        return withFeed(() -> key, feed -> feed.read(consistency, within))
                .thenApply(outcome -> outcome.map(read -> read.changes().get(0).what()));
    }

    @Override
    public CompletionStage<Outcome<SortedMap<String, S>>> scan(
            String prefix, String after, int limit, Duration within) {
        return scans.scan(prefix, after, limit, Deadline.after(within), Optional.empty());
    }

    @Override
    public CompletionStage<Outcome<SortedMap<String, S>>> scan(
            String prefix, String after, int limit, Duration within, Consumer<String> unreadable) {
        return scans.scan(prefix, after, limit, Deadline.after(within), Optional.of(unreadable));
    }

    @Override
    public CompletionStage<Outcome<Long>> count(String prefix, Duration within) {
        return scans.count(prefix, Deadline.after(within));
    }

    @Override
    public CompletionStage<Outcome<S>> submitAndAwait(
            C command,
            Map<String, String> metadata,
            Duration within,
            Predicate<? super S> condition) {
        return sendAndAwait(command, command, metadata, within, condition);
    }

    @Override
    public CompletionStage<Outcome<S>> submitAndAwait(
            C command,
            String idempotencyKey,
            Map<String, String> metadata,
            Duration within,
            Predicate<? super S> condition) {
        return once(
                command,
                idempotencyKey,
                sent -> sendAndAwait(command, sent, metadata, within, condition));
    }

    private CompletionStage<Outcome<S>> sendAndAwait(
            C command,
            Object sent,
            Map<String, String> metadata,
            Duration within,
            Predicate<? super S> condition) {
        return waiting(
                () -> kind.entity().key(command),
                feed -> {
                    Wait<S> wait = new Wait<>(feed, Deadline.after(within), condition);
                    return partitions
                            .submit(new Awaited(sent), metadata, within)
                            .thenCompose(wait::afterCommand);
                });
    }

    @Override
    public CompletionStage<Outcome<EntityResult<S, R>>> submitAndAwaitWithReply(
            C command,
            Map<String, String> metadata,
            Duration within,
            BiPredicate<? super R, ? super S> condition) {
        return sendAndAwaitWithReply(command, command, metadata, within, condition);
    }

    @Override
    public CompletionStage<Outcome<EntityResult<S, R>>> submitAndAwaitWithReply(
            C command,
            String idempotencyKey,
            Map<String, String> metadata,
            Duration within,
            BiPredicate<? super R, ? super S> condition) {
        return once(
                command,
                idempotencyKey,
                sent -> sendAndAwaitWithReply(command, sent, metadata, within, condition));
    }

    private CompletionStage<Outcome<EntityResult<S, R>>> sendAndAwaitWithReply(
            C command,
            Object sent,
            Map<String, String> metadata,
            Duration within,
            BiPredicate<? super R, ? super S> condition) {
        Objects.requireNonNull(condition, "condition");
        Deadline deadline = Deadline.after(within);
        return waiting(
                () -> kind.entity().key(command),
                feed ->
                        partitions
                                .submit(new Awaited(sent), metadata, within)
                                .thenCompose(
                                        outcome -> withReply(outcome, feed, deadline, condition)));
    }

    private CompletionStage<Outcome<EntityResult<S, R>>> withReply(
            Outcome<EntityReply> submitted,
            StateFeed<S> feed,
            Deadline deadline,
            BiPredicate<? super R, ? super S> condition) {
        if (!(submitted instanceof Outcome.Done<EntityReply> done)) {
            return CompletableFuture.completedFuture(Requester.notDone(submitted));
        }
        if (done.result() instanceof EntityReply.State) {
            return CompletableFuture.completedFuture(
                    new Outcome.Unknown<>(
                            "the command was applied at "
                                    + done.at()
                                    + ", but its reply was dropped: upgrade Ringfence on all"
                                    + " nodes"));
        }
        R reply =
                value(
                        done.result() instanceof EntityReply.Unchanged both
                                ? both.reply()
                                : done.result());
        return new Wait<>(feed, deadline, state -> condition.test(reply, state))
                .afterCommand(done)
                .thenApply(outcome -> outcome.map(state -> new EntityResult<>(reply, state)));
    }

    @Override
    public CompletionStage<Outcome<S>> await(
            String key, Duration within, Predicate<? super S> condition) {
        return waiting(
                () -> key,
                feed -> {
                    Wait<S> wait = new Wait<>(feed, Deadline.after(within), condition);
                    return feed.read(Consistency.LINEARIZABLE, within).thenCompose(wait::startWith);
                });
    }

    /** See {@link EntityMessage.Watch}. */
    CompletionStage<Outcome<Changes<S>>> changes(String key, Index from, Duration within) {
        return waiting(() -> key, feed -> feed.next(from, Deadline.after(within)));
    }

    @Override
    public Source<Change<S>, NotUsed> watch(String key) {
        try {
            return feed(key).stream();
        } catch (IllegalArgumentException e) {
            return Source.failed(new WatchEnded(invalidKey(e)));
        }
    }

    @Override
    public Flow<ImportedEntity<S>, ImportProgress, NotUsed> importFlow() {
        return ImportFlow.of(kind, partitions, stopped);
    }

    /** Starts a request that counts towards the limit of waits until it has its outcome. */
    private <T> CompletionStage<Outcome<T>> waiting(
            Supplier<String> key, Function<StateFeed<S>, CompletionStage<Outcome<T>>> request) {
        if (!waits.tryAcquire()) {
            String reason =
                    "overloaded: %d requests wait here for entities of the kind %s (%s)"
                            .formatted(waitsMax, kind.name(), WAITS);
            return Requester.rejected(new Rejection.Overloaded(RETRY_MILLIS, reason, false));
        }
        try {
            return Callbacks.detached(
                    withFeed(key, request).whenComplete((outcome, failure) -> waits.release()));
        } catch (Throwable e) {
            waits.release();
            throw e;
        }
    }

    private <T> CompletionStage<Outcome<T>> withFeed(
            Supplier<String> key, Function<StateFeed<S>, CompletionStage<Outcome<T>>> request) {
        StateFeed<S> feed;
        try {
            feed = feed(key.get());
        } catch (RuntimeException e) {
            return Requester.rejected(invalidKey(e));
        }
        return request.apply(feed);
    }

    private StateFeed<S> feed(String key) {
        return new StateFeed<>(kind, EntityIds.of(kind.name(), key), partitions, polls);
    }

    private static Rejection invalidKey(RuntimeException cause) {
        return new Rejection.BadRequest("the key is invalid: " + FailureText.part(cause));
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // actor systems with the same name are equal
    public synchronized ActorRef<EntityMessage<S, C, R>> ref() {
        ActorSystem<?> current = system.get();
        if (current == systemOfRef) return ref;
        String name = "ringfence-entities-" + kind.name() + "." + ACTORS.incrementAndGet();
        try {
            ref = current.systemActorOf(EntityBehavior.create(this), name, Props.empty());
        } catch (IllegalStateException terminating) {
            // Like the actor of an earlier call, which has stopped with that actor system.
            ref = current.deadLetters();
        }
        systemOfRef = current;
        return ref;
    }
}
