package io.ringfence.entity.internal.client;

import io.ringfence.api.Change;
import io.ringfence.api.Changes;
import io.ringfence.api.GroupClient;
import io.ringfence.api.NotDone;
import io.ringfence.api.Outcome;
import io.ringfence.api.PartitionedClient;
import io.ringfence.api.internal.client.Callbacks;
import io.ringfence.api.internal.client.Deadline;
import io.ringfence.api.internal.client.Requester;
import io.ringfence.entity.internal.EntityQuery;
import io.ringfence.entity.internal.EntityReply;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Rejection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/**
 * Follows many entities with few long polls, because a node tests each change against each poll.
 * Thread-safe.
 *
 * <p>A poll cannot be extended, so new requests need another one. The more polls a partition has in
 * flight, the longer the next one gathers requests, which limits them to a few dozen. All polls
 * expire together, and their requests then merge. Each request keeps its own position, so it gets
 * each change once, whichever poll and node deliver it.
 */
final class SharedPolls {
    /** Short, because a request's position advances only when its poll returns. */
    private static final long POLL_MILLIS = 1_000;

    private static final int UNDELAYED_POLLS = 4;
    private static final long DELAY_PER_POLL_MILLIS = 2;
    private static final long RETRY_MILLIS = 100;

    /** Waits for the next changes of one entity. It is in at most one poll at a time. */
    private static final class Request {
        final CompletableFuture<Outcome<Changes<EntityReply>>> outcome = new CompletableFuture<>();
        final String id;
        final Deadline deadline;

        /** The entity has no change from the requested index until before this one. */
        volatile Index next;

        Request(String id, Index from, Deadline deadline) {
            this.id = id;
            this.next = Objects.requireNonNull(from, "from");
            this.deadline = deadline;
        }

        Outcome<Changes<EntityReply>> unchanged() {
            return new Outcome.Done<>(new Changes<>(List.of(), next), EntryId.ZERO);
        }
    }

    private final PartitionedClient<Object, EntityReply> partitions;
    private final Callbacks callbacks;
    private final BooleanSupplier stopped;

    // By the client of the partition. Idle ones are removed, because a host replaces its clients.
    private final Map<GroupClient<?, ?>, List<Request>> gathered = new HashMap<>();
    private final Map<GroupClient<?, ?>, Integer> inFlight = new HashMap<>();

    SharedPolls(
            PartitionedClient<Object, EntityReply> partitions,
            Callbacks callbacks,
            BooleanSupplier stopped) {
        this.partitions = partitions;
        this.callbacks = callbacks;
        this.stopped = stopped;
    }

    /**
     * The entity's next changes from that index on, or none at the deadline. Temporary failures are
     * retried.
     */
    CompletionStage<Outcome<Changes<EntityReply>>> changes(
            String id, Index from, Deadline deadline) {
        Request request = new Request(id, from, deadline);
        route(request);
        return callbacks
                .until(deadline, request.outcome, null)
                .thenApply(outcome -> outcome == null ? request.unchanged() : outcome);
    }

    private void route(Request request) {
        if (request.deadline.isOver()) return;
        partitions
                .forKey(request.id, request.deadline.left())
                .whenComplete(
                        (partition, failure) -> {
                            if (failure == null) gather(partition, List.of(request));
                            else onFailure(List.of(request), outcomeOf(failure));
                        });
    }

    /** An actor system that is terminating throws instead of starting a partition's client. */
    private static Outcome<?> outcomeOf(Throwable failure) {
        return failure.getCause() instanceof NotDone notDone
                ? notDone.outcome()
                : new Outcome.Rejected<>(new Rejection.NotServing(failure.getMessage()));
    }

    private synchronized void gather(
            GroupClient<Object, EntityReply> partition, List<Request> requests) {
        if (requests.isEmpty()) return;
        if (!gathered.containsKey(partition)) {
            gathered.put(partition, new ArrayList<>());
            int polls = inFlight.merge(partition, 1, Integer::sum);
            after(DELAY_PER_POLL_MILLIS * (polls - UNDELAYED_POLLS), () -> poll(partition));
        }
        gathered.get(partition).addAll(requests);
    }

    private void poll(GroupClient<Object, EntityReply> partition) {
        List<Request> requests;
        synchronized (this) {
            requests = gathered.remove(partition);
        }
        Index from = Collections.min(requests.stream().map(each -> each.next).toList());
        Object query = EntityQuery.Follow.of(requests.stream().map(each -> each.id).toList());
        long nowMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
        Duration within = Duration.ofMillis(POLL_MILLIS - Math.floorMod(nowMillis, POLL_MILLIS));
        partition
                .changes(query, from, within)
                .thenAccept(outcome -> onPolled(partition, requests, outcome));
    }

    private void onPolled(
            GroupClient<Object, EntityReply> partition,
            List<Request> requests,
            Outcome<Changes<EntityReply>> outcome) {
        synchronized (this) {
            inFlight.compute(partition, (same, polls) -> polls == 1 ? null : polls - 1);
        }
        if (outcome instanceof Outcome.Done<Changes<EntityReply>> done) {
            gather(partition, distribute(requests, done.result()));
        } else {
            onFailure(requests, outcome);
        }
    }

    /** Returns the requests that continue to wait. */
    private List<Request> distribute(List<Request> requests, Changes<EntityReply> received) {
        Map<String, List<Change<EntityReply>>> byId =
                received.changes().stream()
                        .collect(
                                Collectors.groupingBy(
                                        each -> ((EntityReply.State) each.what()).id()));
        List<Request> waiting = new ArrayList<>();
        for (Request request : requests) {
            List<Change<EntityReply>> own = since(request.next, byId.get(request.id));
            if (!own.isEmpty()) {
                EntryId last = own.get(own.size() - 1).at();
                complete(request, new Outcome.Done<>(new Changes<>(own, received.next()), last));
            } else if (!request.outcome.isDone()) {
                request.next = request.next.max(received.next());
                waiting.add(request);
            }
        }
        return waiting;
    }

    /** A poll starts at the earliest position of its requests. */
    private static List<Change<EntityReply>> since(Index from, List<Change<EntityReply>> changes) {
        if (changes == null) return List.of();
        return changes.stream().filter(each -> !each.at().index().isBefore(from)).toList();
    }

    private void onFailure(List<Request> requests, Outcome<?> failure) {
        if (isTemporary(failure)) {
            pause().thenRun(() -> requests.forEach(this::route));
            return;
        }
        for (Request request : requests) {
            if (failure instanceof Outcome.Rejected<?> rejected
                    && rejected.rejection() instanceof Rejection.ChangesGone gone
                    && !request.next.isBefore(gone.first())) {
                route(request);
            } else {
                complete(request, Requester.notDone(failure));
            }
        }
    }

    /** Whether a read or a poll with that outcome should be repeated after a {@link #pause}. */
    boolean isTemporary(Outcome<?> outcome) {
        return outcome instanceof Outcome.Rejected<?> o
                && (o.rejection() instanceof Rejection.NotServing
                        || o.rejection() instanceof Rejection.Overloaded)
                && !isStopped();
    }

    boolean isStopped() {
        return stopped.getAsBoolean();
    }

    CompletionStage<Void> pause() {
        CompletableFuture<Void> over = new CompletableFuture<>();
        after(RETRY_MILLIS, () -> over.complete(null));
        return over;
    }

    /** Each in a callback of its own, so that one that blocks does not hold up the others. */
    private void complete(Request request, Outcome<Changes<EntityReply>> outcome) {
        callbacks.afterOutcomes(() -> request.outcome.complete(outcome));
    }

    private void after(long millis, Runnable task) {
        if (millis <= 0) {
            callbacks.afterOutcomes(task);
        } else {
            CompletableFuture.delayedExecutor(
                            millis, TimeUnit.MILLISECONDS, callbacks::afterOutcomes)
                    .execute(task);
        }
    }
}
