package io.ringfence.internal;

import io.ringfence.EffectsStatus;
import io.ringfence.GroupHandle;
import io.ringfence.Registration;
import io.ringfence.ReplicaRole;
import io.ringfence.ReplicaStatus;
import io.ringfence.api.EventSourced;
import io.ringfence.api.Outcome;
import io.ringfence.api.StateMachine;
import io.ringfence.api.internal.EventSourcedMachine;
import io.ringfence.api.internal.client.ClientRequest;
import io.ringfence.api.internal.client.Requester;
import io.ringfence.internal.context.GroupContext;
import io.ringfence.internal.context.GroupEffects;
import io.ringfence.internal.delivery.LeaderTaskRunner;
import io.ringfence.internal.delivery.OutboxDelivery;
import io.ringfence.outbox.Outbox;
import io.ringfence.outbox.OutboxStatus;
import io.ringfence.persistence.codec.EffectsCodec;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.effects.Acknowledgement;
import io.ringfence.protocol.effects.EventId;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;

/** The outbox operations of {@link LocalGroupHandle}. */
final class LocalOutboxes<C, R> {
    private final GroupContext shared;
    private final StateMachine<?, C, R> machine;
    private final Requester<C, R> requester;

    LocalOutboxes(GroupContext shared, StateMachine<?, C, R> machine, Requester<C, R> requester) {
        this.shared = shared;
        this.machine = machine;
        this.requester = requester;
    }

    <E> Registration deliver(EventSourced<?, C, E, R> rules, Outbox<E, C> outbox) {
        EventSourcedMachine<?, C, E, R> sourced =
                EventSourcedMachine.of(machine, rules)
                        .orElseThrow(
                                () ->
                                        new IllegalArgumentException(
                                                "the group "
                                                        + shared.group()
                                                        + " has another state machine: pass the"
                                                        + " same instance as to Group.of"));
        GroupEffects effects = shared.decisions().effects();
        effects.addHandler(outbox.name());
        Registration running =
                LeaderTaskRunner.start(
                        shared.group() + "-outbox-" + outbox.name(),
                        new OutboxDelivery<>(shared, sourced, outbox, requester),
                        shared.published());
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
                                                read.map(members -> List.<OutboxStatus>of())));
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

    /** Checks the status first: a leader that reports the outbox also supports this request. */
    CompletionStage<Outcome<EntryId>> skip(
            GroupHandle<?, ?> group, String outbox, EntryId upTo, Duration within) {
        long end = System.nanoTime() + Requester.bounded(within).toNanos();
        return status(group, within)
                .thenCompose(
                        status -> {
                            if (!(status instanceof Outcome.Done<List<OutboxStatus>> done)) {
                                return CompletableFuture.completedFuture(
                                        status.map(none -> EntryId.ZERO));
                            }
                            List<String> names =
                                    done.result().stream().map(OutboxStatus::name).toList();
                            if (!names.contains(outbox)) {
                                String why =
                                        "the group has no outbox of that name with events or a"
                                                + " handler; it has "
                                                + (names.isEmpty()
                                                        ? "none"
                                                        : String.join(", ", names));
                                return CompletableFuture.completedFuture(
                                        new Outcome.Rejected<>(new Rejection.BadRequest(why)));
                            }
                            Payload request =
                                    EffectsCodec.encode(
                                            new Acknowledgement(outbox, EventId.endOf(upTo)),
                                            Optional.empty());
                            return requester
                                    .requestRaw(
                                            ClientRequest.Kind.ACKNOWLEDGE,
                                            request,
                                            Duration.ofNanos(end - System.nanoTime()))
                                    .thenApply(Requester::entry);
                        });
    }
}
