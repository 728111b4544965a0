package io.ringfence.entity;

import akka.NotUsed;
import akka.actor.typed.ActorRef;
import akka.stream.javadsl.Flow;
import akka.stream.javadsl.Source;
import io.ringfence.api.Change;
import io.ringfence.api.Consistency;
import io.ringfence.api.Outcome;
import io.ringfence.api.Submitter;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletionStage;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * A client of one kind of {@link Entity}. Get it from {@code ReplicaHost.entities}, or from {@link
 * io.ringfence.api.RingfenceClient#entities}. Thread-safe. Its stages never complete exceptionally,
 * and their callbacks run like those of a {@link io.ringfence.api.GroupClient}. An invalid key
 * results in {@code Rejected(BadRequest)}. Each timeout is at most a day.
 *
 * @param <S> the state of one entity
 * @param <C> commands and queries
 * @param <R> replies
 */
public interface EntityClient<S, C, R> extends Submitter<C, R> {
    /**
     * Submits a command that is applied exactly once, also across leader changes and moves. See
     * {@link io.ringfence.api.PartitionedClient#submit(Object, Duration)}.
     */
    @Override
    default CompletionStage<Outcome<R>> submit(C command, Duration within) {
        return submit(command, Map.of(), within);
    }

    /** Submits a command with metadata, which the commands that it causes inherit. */
    CompletionStage<Outcome<R>> submit(C command, Map<String, String> metadata, Duration within);

    /**
     * Submits a command that is applied once, however often and through whichever nodes it is
     * submitted with this key. Within {@link Entity#idempotencyWindow}, a repeat gets the first
     * reply, and another command to the same entity with this key is {@code Rejected(Failed)}.
     *
     * <p>A rejection is not remembered, and says nothing about the other calls with this key. The
     * entry id of a repeat is later than that of the first command.
     *
     * @param idempotencyKey 1 to 255 characters. Each entity has its own keys
     */
    default CompletionStage<Outcome<R>> submit(C command, String idempotencyKey, Duration within) {
        return submit(command, idempotencyKey, Map.of(), within);
    }

    /**
     * Like {@link #submit(Object, String, Duration)}, with metadata, which may differ in a repeat.
     */
    CompletionStage<Outcome<R>> submit(
            C command, String idempotencyKey, Map<String, String> metadata, Duration within);

    /**
     * Runs a linearizable query: a command whose decision only replies. {@link Entity#decide} runs
     * on the node that has the state, so only the reply is sent, and nothing is written. The
     * outcome is {@code Rejected(Failed)} if {@code decide} throws, or returns events or effects.
     */
    default CompletionStage<Outcome<R>> query(C query, Duration within) {
        return query(query, Consistency.LINEARIZABLE, within);
    }

    /** Queries with that consistency. An entry id must come from an outcome for the same key. */
    CompletionStage<Outcome<R>> query(C query, Consistency consistency, Duration within);

    /**
     * Like {@link #query(Object, Duration)}, but the result is empty, and {@code decide} is not
     * called, unless the entity exists as {@link #find} defines it.
     */
    default CompletionStage<Outcome<Optional<R>>> queryIfExists(C query, Duration within) {
        return queryIfExists(query, Consistency.LINEARIZABLE, within);
    }

    /** Like {@link #queryIfExists(Object, Duration)}, with that consistency. */
    CompletionStage<Outcome<Optional<R>>> queryIfExists(
            C query, Consistency consistency, Duration within);

    /**
     * Like {@link #state(String, Duration)}, but the result is empty unless the entity exists. An
     * entity exists from its first event or its import until its deletion, even if its state equals
     * {@link Entity#empty}. One that has only timers does not exist.
     */
    default CompletionStage<Outcome<Optional<S>>> find(String key, Duration within) {
        return find(key, Consistency.LINEARIZABLE, within);
    }

    /** Like {@link #find(String, Duration)}, with that consistency. */
    CompletionStage<Outcome<Optional<S>>> find(
            String key, Consistency consistency, Duration within);

    /** Reads an entity's state linearizably. It is {@link Entity#empty} if there is no entity. */
    default CompletionStage<Outcome<S>> state(String key, Duration within) {
        return state(key, Consistency.LINEARIZABLE, within);
    }

    /** Reads with that consistency. An entry id must come from an outcome for the same key. */
    CompletionStage<Outcome<S>> state(String key, Consistency consistency, Duration within);

    /**
     * Reads one page of the entities whose keys start with the prefix, from all partitions, in the
     * order of {@link String#compareTo}. Continue after its last key until a page is empty: a page
     * also has a limit in bytes, so a short one need not be the last.
     *
     * <p>Each page is read linearizably. The pages are no snapshot, but an entity that exists
     * throughout appears exactly once. An entity without events has no state, and is left out. The
     * outcome has no entry id.
     *
     * <p>A page ends before a state that this release cannot read. The next one is {@code
     * Rejected(Failed)}, and the reason names the key, after which the scan can continue.
     *
     * @param prefix empty for all keys
     * @param after the page starts after this key, which need not exist; empty for the first page
     * @param limit the maximum number of entities
     */
    CompletionStage<Outcome<SortedMap<String, S>>> scan(
            String prefix, String after, int limit, Duration within);

    /**
     * Like {@link #scan(String, String, int, Duration)}, but skips the states that cannot be read.
     *
     * @param unreadable gets the key of each. It runs like a callback, and should not block
     */
    CompletionStage<Outcome<SortedMap<String, S>>> scan(
            String prefix, String after, int limit, Duration within, Consumer<String> unreadable);

    /**
     * Counts the entities whose keys start with the prefix, including unreadable ones. It scans
     * their keys, so its time grows with their number.
     */
    CompletionStage<Outcome<Long>> count(String prefix, Duration within);

    /**
     * Submits a command, and waits until the state of its entity satisfies the condition, also
     * across leader changes and moves. The condition is tested on the state right after the
     * command, even if that changed nothing, and then on each later state, as {@link #watch}
     * delivers them. So a retry gets the same result, if the entity still has that state, and
     * ignores the repeated command. The command's reply is dropped: if the entity may refuse the
     * command by its reply, use {@link #submitAndAwaitWithReply}.
     *
     * <ul>
     *   <li>{@code Done} has the first state that satisfied the condition.
     *   <li>{@code Rejected} means that the command was not applied. It is {@code Overloaded} while
     *       this client has {@code ringfence.client.requests} waits.
     *   <li>{@code Unknown} means that the time has passed, or that the condition threw. The reason
     *       says so if the command is known to be applied. Continue with {@link #await}.
     * </ul>
     *
     * <p>If a wait falls behind the changes that the nodes keep ({@code
     * ringfence.watches.kept-size}), it continues with the current state, once all replicas have
     * responded or were downed. Only then can it miss a state, and the reason of a later timeout
     * says so.
     *
     * @param within for the command and the wait together
     * @param condition runs in this process like a callback, and should not block
     */
    default CompletionStage<Outcome<S>> submitAndAwait(
            C command, Duration within, Predicate<? super S> condition) {
        return submitAndAwait(command, Map.of(), within, condition);
    }

    /** Like {@link #submitAndAwait(Object, Duration, Predicate)}, with metadata. */
    CompletionStage<Outcome<S>> submitAndAwait(
            C command,
            Map<String, String> metadata,
            Duration within,
            Predicate<? super S> condition);

    /**
     * Like {@link #submitAndAwait(Object, Duration, Predicate)}, with {@linkplain #submit(Object,
     * String, Duration) an idempotency key}. A repeat starts with the entity's current state.
     */
    default CompletionStage<Outcome<S>> submitAndAwait(
            C command, String idempotencyKey, Duration within, Predicate<? super S> condition) {
        return submitAndAwait(command, idempotencyKey, Map.of(), within, condition);
    }

    /** Like {@link #submitAndAwait(Object, String, Duration, Predicate)}, with metadata. */
    CompletionStage<Outcome<S>> submitAndAwait(
            C command,
            String idempotencyKey,
            Map<String, String> metadata,
            Duration within,
            Predicate<? super S> condition);

    /**
     * Like {@link #submitAndAwait(Object, Duration, Predicate)}, but the condition and the result
     * also get the command's reply. So a refusal can end the wait at once:
     *
     * <pre>{@code
     * orders.submitAndAwaitWithReply(place, within, (ok, order) -> !ok || order.isFinal());
     * }</pre>
     */
    default CompletionStage<Outcome<EntityResult<S, R>>> submitAndAwaitWithReply(
            C command, Duration within, BiPredicate<? super R, ? super S> condition) {
        return submitAndAwaitWithReply(command, Map.of(), within, condition);
    }

    /** Like {@link #submitAndAwaitWithReply(Object, Duration, BiPredicate)}, with metadata. */
    CompletionStage<Outcome<EntityResult<S, R>>> submitAndAwaitWithReply(
            C command,
            Map<String, String> metadata,
            Duration within,
            BiPredicate<? super R, ? super S> condition);

    /**
     * Like {@link #submitAndAwaitWithReply(Object, Duration, BiPredicate)}, with an idempotency
     * key. A repeat gets the first reply, and starts with the entity's current state.
     */
    default CompletionStage<Outcome<EntityResult<S, R>>> submitAndAwaitWithReply(
            C command,
            String idempotencyKey,
            Duration within,
            BiPredicate<? super R, ? super S> condition) {
        return submitAndAwaitWithReply(command, idempotencyKey, Map.of(), within, condition);
    }

    /**
     * Like {@link #submitAndAwaitWithReply(Object, String, Duration, BiPredicate)}, with metadata.
     */
    CompletionStage<Outcome<EntityResult<S, R>>> submitAndAwaitWithReply(
            C command,
            String idempotencyKey,
            Map<String, String> metadata,
            Duration within,
            BiPredicate<? super R, ? super S> condition);

    /**
     * Waits like {@link #submitAndAwait(Object, Duration, Predicate)}, starting with the current
     * state. {@code Rejected} means that the wait did not start.
     */
    CompletionStage<Outcome<S>> await(String key, Duration within, Predicate<? super S> condition);

    /**
     * The current state, and then the state after each decision that has events or deletes, in
     * order. One that does both has two elements with the same entry: the final state, and {@link
     * Entity#empty}. The stream waits while no node can be reached, and completes when the host or
     * the service stops. It fails with {@link io.ringfence.api.WatchEnded} if the key is invalid,
     * or if it falls behind the changes that the nodes keep. It reads 256 states ahead of its
     * consumer.
     */
    Source<Change<S>, NotUsed> watch(String key);

    /**
     * Imports entities without calling {@link Entity#decide}, so no event is published. An element
     * creates its entity. It replaces the state and all timers of an existing one only if its
     * sequence number is above the entity's count of events. So an import can be repeated, and no
     * element undoes a later one, or a command's events. A deleted entity is created again only by
     * a higher number, if its kind has a consumer or a retention. In other kinds a deletion leaves
     * no count.
     *
     * <p>The flow slows down while others write, and retries through failovers and overload. It
     * emits its totals every second, and once more when all elements are durable. It encodes a
     * state as it takes the element, and holds about 8 MiB of JSON.
     *
     * <p>The flow fails with the key and the reason: with {@link IllegalArgumentException} if it
     * cannot encode an element, and with {@link IllegalStateException} caused by {@link
     * io.ringfence.api.NotDone} if the group rejects one, is full, or applies none for a minute.
     * After a failure or a cancellation, any element beyond the last totals may still be applied.
     */
    Flow<ImportedEntity<S>, ImportProgress, NotUsed> importFlow();

    /**
     * This client as an actor, for {@code ask} and for other actors of this JVM. On a host, the
     * actor stops with the current actor system, and a later call returns a new one.
     */
    ActorRef<EntityMessage<S, C, R>> ref();
}
