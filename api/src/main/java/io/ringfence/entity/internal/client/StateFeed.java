package io.ringfence.entity.internal.client;

import akka.NotUsed;
import akka.japi.Pair;
import akka.stream.javadsl.Source;
import io.ringfence.api.Change;
import io.ringfence.api.Changes;
import io.ringfence.api.Consistency;
import io.ringfence.api.Outcome;
import io.ringfence.api.PartitionedClient;
import io.ringfence.api.WatchEnded;
import io.ringfence.api.internal.FailureText;
import io.ringfence.api.internal.client.Deadline;
import io.ringfence.api.internal.client.Requester;
import io.ringfence.entity.internal.EntityQuery;
import io.ringfence.entity.internal.EntityReply;
import io.ringfence.entity.internal.Kind;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Rejection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/** The successive states of one entity. The caller keeps the position. Thread-safe. */
record StateFeed<S>(
        Kind<S, ?, ?, ?> kind,
        String id,
        PartitionedClient<Object, EntityReply> partitions,
        SharedPolls polls) {
    /** The position that stands for the current state. No entry has this index. */
    static final Index CURRENT = Index.ZERO;

    /** How long the request of a cancelled stream may remain. */
    private static final Duration STREAM_WAIT = Duration.ofSeconds(5);

    /** How much a stream gathers for a busy consumer, besides the states of one response. */
    private static final long READ_AHEAD_BYTES = 4 << 20;

    /** What a state counts beside its JSON, so that a stream gathers at most 256 states. */
    private static final long STATE_BYTES = READ_AHEAD_BYTES / 256;

    /** The states of one response, or its failure. */
    private record Part<S>(List<Supplier<Change<S>>> states, long bytes) {}

    /** The current state as the only change. */
    CompletionStage<Outcome<Changes<S>>> read(Consistency consistency, Duration within) {
        return partitions
                .query(new EntityQuery.Read(id), consistency, within)
                .thenApply(this::startingAt);
    }

    /** The current state, if the entity has one. */
    CompletionStage<Outcome<Optional<S>>> find(Consistency consistency, Duration within) {
        return partitions
                .query(new EntityQuery.Read(id), consistency, within)
                .thenApply(outcome -> decoded(outcome, this::stored));
    }

    private Optional<S> stored(EntityReply reply) {
        EntityReply.State state = (EntityReply.State) reply;
        return state.json().length == 0 ? Optional.empty() : Optional.of(kind.received(state));
    }

    /** The start of the feed at the entry of a read, or of an awaited command. */
    Outcome<Changes<S>> startingAt(Outcome<EntityReply> outcome) {
        return decoded(first(outcome), this::states);
    }

    private static Outcome<Changes<EntityReply>> first(Outcome<EntityReply> outcome) {
        if (!(outcome instanceof Outcome.Done<EntityReply> done)) return Requester.notDone(outcome);
        Index index = done.at().index();
        EntityReply result =
                done.result() instanceof EntityReply.Unchanged both ? both.state() : done.result();
        Changes<EntityReply> first =
                result instanceof EntityReply.State
                        ? new Changes<>(List.of(new Change<>(done.at(), result)), index.next())
                        : new Changes<>(List.of(), index);
        return done.map(reply -> first);
    }

    /** The next states from that position on. There are none while the group cannot be reached. */
    CompletionStage<Outcome<Changes<S>>> next(Index position, Deadline deadline) {
        return received(position, deadline).thenApply(outcome -> decoded(outcome, this::states));
    }

    private CompletionStage<Outcome<Changes<EntityReply>>> received(
            Index position, Deadline deadline) {
        if (!position.equals(CURRENT)) return polls.changes(id, position, deadline);
        Outcome<Changes<EntityReply>> none =
                new Outcome.Done<>(new Changes<>(List.of(), CURRENT), EntryId.ZERO);
        return partitions
                .query(new EntityQuery.Read(id), Consistency.LINEARIZABLE, deadline.left())
                .thenApply(StateFeed::first)
                .thenCompose(
                        outcome ->
                                polls.isTemporary(outcome)
                                        ? polls.pause().thenApply(over -> none)
                                        : CompletableFuture.completedFuture(outcome));
    }

    /**
     * The polls continue while the consumer is busy. Otherwise the writes to other entities would
     * push the position out of the kept changes. A failure follows the states before it.
     */
    Source<Change<S>, NotUsed> stream() {
        return Source.unfoldAsync(Optional.of(CURRENT), this::step)
                .batchWeighted(
                        READ_AHEAD_BYTES,
                        Part::bytes,
                        first -> new ArrayList<>(first.states()),
                        (all, next) -> {
                            all.addAll(next.states());
                            return all;
                        })
                .mapConcat(states -> states)
                .async()
                .map(Supplier::get);
    }

    /** The position is empty after a failure. */
    private CompletionStage<Optional<Pair<Optional<Index>, Part<S>>>> step(
            Optional<Index> position) {
        if (position.isEmpty()) return CompletableFuture.completedFuture(Optional.empty());
        return received(position.get(), Deadline.after(STREAM_WAIT)).thenApply(this::elements);
    }

    private Optional<Pair<Optional<Index>, Part<S>>> elements(
            Outcome<Changes<EntityReply>> received) {
        Outcome<Changes<S>> outcome = decoded(received, this::states);
        if (outcome instanceof Outcome.Done<Changes<S>> done) {
            List<Supplier<Change<S>>> states =
                    done.result().changes().stream()
                            .<Supplier<Change<S>>>map(each -> () -> each)
                            .toList();
            long bytes =
                    received.orElseThrow().changes().stream()
                            .mapToLong(
                                    each ->
                                            STATE_BYTES
                                                    + ((EntityReply.State) each.what())
                                                            .json()
                                                            .length)
                            .sum();
            return Optional.of(
                    Pair.create(Optional.of(done.result().next()), new Part<>(states, bytes)));
        }
        if (polls.isStopped()) return Optional.empty();
        Supplier<Change<S>> failure =
                () -> {
                    throw new WatchEnded(rejectionOf(outcome));
                };
        return Optional.of(Pair.create(Optional.empty(), new Part<>(List.of(failure), 0)));
    }

    /** A read is {@code Unknown} only if its response is malformed. */
    static Rejection rejectionOf(Outcome<?> outcome) {
        return outcome instanceof Outcome.Rejected<?> rejected
                ? rejected.rejection()
                : new Rejection.Failed(((Outcome.Unknown<?>) outcome).reason());
    }

    private <T, U> Outcome<U> decoded(Outcome<T> outcome, Function<T, U> decode) {
        try {
            return outcome.map(decode);
        } catch (Throwable e) {
            String reason = "this client cannot read a state of the kind " + kind.name();
            return new Outcome.Rejected<>(
                    new Rejection.Failed(reason + ": " + FailureText.part(e)));
        }
    }

    private Changes<S> states(Changes<EntityReply> received) {
        List<Change<S>> states = new ArrayList<>();
        for (Change<EntityReply> change : received.changes()) {
            EntityReply.State state = (EntityReply.State) change.what();
            states.add(new Change<>(change.at(), kind.received(state)));
            if (state.deleted() && state.json().length > 0) {
                states.add(new Change<>(change.at(), kind.entity().empty()));
            }
        }
        return new Changes<>(states, received.next());
    }
}
