package io.ringfence.internal.replica.group;

import io.ringfence.EffectsStatus;
import io.ringfence.GroupHandle;
import io.ringfence.Registration;
import io.ringfence.ReplicaRole;
import io.ringfence.ReplicaStatus;
import io.ringfence.api.EventSourced;
import io.ringfence.api.Outcome;
import io.ringfence.api.StateMachine;
import io.ringfence.api.internal.EventSourcedMachine;
import io.ringfence.api.internal.client.Callbacks;
import io.ringfence.api.internal.client.Deadline;
import io.ringfence.api.internal.client.Requester;
import io.ringfence.api.internal.wire.Operation;
import io.ringfence.internal.replica.context.GroupContext;
import io.ringfence.internal.replica.context.GroupEffects;
import io.ringfence.internal.replica.delivery.DeliveryRun;
import io.ringfence.internal.replica.delivery.EntityOutboxes;
import io.ringfence.internal.replica.delivery.LeaderTaskRunner;
import io.ringfence.internal.replica.delivery.OutboxDelivery;
import io.ringfence.internal.replica.feed.FeedBacklogs;
import io.ringfence.internal.replica.feed.FeedExpiry;
import io.ringfence.outbox.Outbox;
import io.ringfence.outbox.OutboxStatus;
import io.ringfence.outbox.internal.SqlTarget;
import io.ringfence.persistence.internal.codec.EffectsCodec;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.internal.effects.Acknowledgement;
import io.ringfence.protocol.internal.effects.Envelope;
import io.ringfence.protocol.internal.effects.EventId;
import io.ringfence.protocol.internal.effects.Streams;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.Function;

/** The outbox operations of {@link LocalGroupHandle}. */
final class LocalOutboxes<C, R> {
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(100);
    private static final Duration EXPIRY_TIMEOUT = Duration.ofSeconds(10);

    private static final String NOT_RESUMED =
            "the outbox has not resumed yet: see its status. If the position keeps changing, stop"
                    + " the group that writes it";

    private final GroupContext shared;
    private final StateMachine<?, C, R> machine;
    private final Requester<C, R> requester;

    LocalOutboxes(GroupContext shared, StateMachine<?, C, R> machine, Requester<C, R> requester) {
        this.shared = shared;
        this.machine = machine;
        this.requester = requester;
    }

    /** Measures the backlogs in the feed, and lets kept events expire. */
    void tendFeed() {
        FeedExpiry expiry =
                new FeedExpiry(shared, change -> send(change, Deadline.after(EXPIRY_TIMEOUT)));
        shared.published().fenceListeners().add(expiry::schedule);
        shared.effects().measureFeedBy(new FeedBacklogs(shared, expiry::schedule));
    }

    StateMachine<?, C, R> machine() {
        return machine;
    }

    <E> Registration deliver(EventSourced<?, C, E, R> definition, Outbox<E, C> outbox) {
        EventSourcedMachine<?, C, E, R> sourced =
                EventSourcedMachine.require(shared.group(), machine, definition);
        GroupEffects effects = shared.effects();
        effects.addHandler(outbox.name());
        if (outbox instanceof Outbox.Batches<?, ?> batches
                && batches.handler() instanceof SqlTarget<?>) {
            effects.addReadModel(outbox.name());
        }
        EntityOutboxes.subscription(outbox).ifPresent(effects::declare);
        Registration running =
                LeaderTaskRunner.start(
                        shared.group() + "-outbox-" + outbox.name(),
                        new OutboxDelivery<>(
                                shared, sourced, EntityOutboxes.bound(outbox, sourced), requester),
                        shared.published(),
                        shared.settings().groups().slowCall());
        AtomicBoolean closed = new AtomicBoolean();
        return () -> {
            if (closed.getAndSet(true)) return;
            running.close();
            effects.removeHandler(outbox.name());
        };
    }

    /** Reads the members first, which waits for a leader whose replica is up to date. */
    static CompletionStage<Outcome<List<OutboxStatus>>> status(
            GroupHandle<?, ?> group, Duration within) {
        return group.members(within)
                .thenCompose(
                        read ->
                                read instanceof Outcome.Done<Members>
                                        ? group.cluster()
                                                .handle(
                                                        (all, failure) ->
                                                                leaderOutboxes(
                                                                        failure == null
                                                                                ? all
                                                                                : List.of()))
                                        : CompletableFuture.completedFuture(
                                                Requester.notDone(read)));
    }

    private static Outcome<List<OutboxStatus>> leaderOutboxes(List<ReplicaStatus> all) {
        Optional<ReplicaStatus> leader =
                all.stream()
                        .filter(
                                each ->
                                        each.reachable()
                                                && each.replicaRole() == ReplicaRole.LEADER)
                        .max(Comparator.comparingLong(ReplicaStatus::term));
        if (leader.isEmpty()) {
            return new Outcome.Rejected<>(
                    new Rejection.NotServing("the leader did not report its status"));
        }
        List<OutboxStatus> outboxes =
                leader.get().effects().map(EffectsStatus::outboxes).orElse(List.of());
        return new Outcome.Done<>(outboxes, leader.get().last());
    }

    CompletionStage<Outcome<EntryId>> skip(
            GroupHandle<?, ?> group, String outbox, EventId upTo, Duration within) {
        if (outbox.startsWith(Streams.KEPT)) {
            return rejected("kept events are not skipped: shorten the retention of their kind");
        }
        if (outbox.startsWith(GroupEffects.TABLE)
                && shared.effects().pending().feed().consumer(outbox).isEmpty()) {
            return rejected(
                    "a table without a history holds no events, so there is nothing to skip");
        }
        Deadline end = Deadline.after(within);
        Payload request = EffectsCodec.encode(new Acknowledgement(outbox, upTo), Optional.empty());
        return withStatus(group, outbox, end, (found, at) -> send(request, end));
    }

    /**
     * Without an event it names the leader's last entry, so that a repeated request leaves later
     * dead letters alone.
     */
    CompletionStage<Outcome<EntryId>> changeDeadLetters(
            GroupHandle<?, ?> group,
            Acknowledgement.Kind kind,
            String outbox,
            Optional<String> event,
            Duration within) {
        Optional<EventId> one = event.flatMap(EventId::parse);
        if (event.isPresent() && one.isEmpty()) {
            return rejected("a dead letter is named by the id of its event, such as 3/1207.0");
        }
        Deadline end = Deadline.after(within);
        return withStatus(
                group,
                outbox,
                end,
                (found, at) -> {
                    if (kind == Acknowledgement.Kind.DROP && outbox.equals(Envelope.HELD)) {
                        return dropHeld(one.orElseThrow(), end);
                    }
                    if (found.deadLetters() == 0) return rejected("the outbox has no dead letters");
                    Acknowledgement change =
                            Acknowledgement.of(kind, outbox, one.orElse(EventId.endOf(at)));
                    return send(change, end);
                });
    }

    /** Unlike a skip, this keeps the earlier messages, which may be for other keys. */
    private CompletionStage<Outcome<EntryId>> dropHeld(EventId message, Deadline end) {
        if (!shared.effects().contains(Envelope.HELD, message)) {
            return rejected("the message " + message + " is not held");
        }
        Acknowledgement removal =
                Acknowledgement.of(Acknowledgement.Kind.ONE, Envelope.HELD, message);
        return send(removal, end);
    }

    CompletionStage<Outcome<EntryId>> acceptPosition(
            GroupHandle<?, ?> group, String outbox, Duration within) {
        Deadline end = Deadline.after(within);
        return withStatus(
                group,
                outbox,
                end,
                (found, at) -> {
                    if (found.stopped().isEmpty()) {
                        return rejected(
                                "the outbox has not stopped at the position of a read model, so"
                                        + " there is nothing to accept");
                    }
                    return send(EffectsCodec.encodeAcceptance(outbox), end)
                            .thenCompose(sent -> resumed(group, found, sent, end));
                });
    }

    /**
     * The leader's node acts on an acceptance after the entry, so only the status has the result.
     */
    private static CompletionStage<Outcome<EntryId>> resumed(
            GroupHandle<?, ?> group, OutboxStatus before, Outcome<EntryId> sent, Deadline end) {
        if (!(sent instanceof Outcome.Done<EntryId>)) {
            return CompletableFuture.completedFuture(sent);
        }
        if (end.isOver()) {
            return CompletableFuture.completedFuture(new Outcome.Unknown<>(NOT_RESUMED));
        }
        return group.outboxes(end.left())
                .thenCompose(
                        now ->
                                now instanceof Outcome.Done<List<OutboxStatus>> done
                                                && hasTakenAcceptance(before, done.result())
                                        ? CompletableFuture.completedFuture(sent)
                                        : Callbacks.after(RETRY_INTERVAL)
                                                .thenCompose(
                                                        waited ->
                                                                resumed(group, before, sent, end)));
    }

    /**
     * A rewind that waited behind the accepted position stops the outbox again. That stop must not
     * look like a failed acceptance, whose repetition would accept the rewind too.
     */
    private static boolean hasTakenAcceptance(OutboxStatus before, List<OutboxStatus> now) {
        Optional<String> stop = named(now, before.name()).flatMap(OutboxStatus::stopped);
        return stop.isEmpty()
                || (stop.get().equals(DeliveryRun.REWOUND) && !stop.equals(before.stopped()));
    }

    /** Checks the status first: a leader that reports the outbox also supports the request. */
    private static CompletionStage<Outcome<EntryId>> withStatus(
            GroupHandle<?, ?> group,
            String outbox,
            Deadline end,
            BiFunction<OutboxStatus, EntryId, CompletionStage<Outcome<EntryId>>> then) {
        Function<Outcome<List<OutboxStatus>>, CompletionStage<Outcome<EntryId>>> onStatus =
                status -> {
                    if (!(status instanceof Outcome.Done<List<OutboxStatus>> done)) {
                        return CompletableFuture.completedFuture(Requester.notDone(status));
                    }
                    return named(done.result(), outbox)
                            .map(found -> then.apply(found, done.at()))
                            .orElseGet(() -> unknownOutbox(done.result()));
                };
        return Callbacks.detached(group.outboxes(end.left()).thenCompose(onStatus));
    }

    private static Optional<OutboxStatus> named(List<OutboxStatus> all, String name) {
        return all.stream().filter(each -> each.name().equals(name)).findFirst();
    }

    private static CompletionStage<Outcome<EntryId>> unknownOutbox(List<OutboxStatus> all) {
        List<String> names = all.stream().map(OutboxStatus::name).toList();
        return rejected(
                "the group has no outbox of that name with events or a handler; it has "
                        + (names.isEmpty() ? "none" : String.join(", ", names)));
    }

    private static CompletionStage<Outcome<EntryId>> rejected(String why) {
        return Requester.rejected(new Rejection.BadRequest(why));
    }

    private CompletionStage<Outcome<EntryId>> send(Acknowledgement change, Deadline end) {
        return send(EffectsCodec.encode(change, Optional.empty()), end);
    }

    private CompletionStage<Outcome<EntryId>> send(Payload request, Deadline end) {
        return requester.requestEntry(new Operation.Acknowledge(request), end.left());
    }
}
