package io.ringfence.entity;

import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.Effects;
import io.ringfence.api.EventSourced;
import io.ringfence.api.JsonMapping;
import java.time.Duration;
import java.util.Set;

/**
 * One kind of entity, such as an account or an order: the rules of a single key. Several kinds
 * share a group, as in {@code Group.of("bank", new Account(), new Transfer())}. Idle entities are
 * on the replicas' disks. The heap only lists their files, about 250 for each GB.
 *
 * <p>One instance serves all keys of its kind, on several threads, so it keeps no state in its
 * fields. Its methods must not block. The four types are stored as JSON, and the class has to name
 * them.
 *
 * @param <S> the state of one entity, of at most 1 MiB as JSON with the names of its timers
 * @param <C> commands and queries. The class of a command selects its kind, so two kinds cannot
 *     share this type
 * @param <E> events
 * @param <R> replies; {@code Void} for a kind whose replies are all null, and which has no queries
 */
public interface Entity<S, C, E, R> {
    /**
     * The name under which the entities of this kind are stored, which can never change: 1 to 64 of
     * the characters {@code a-z A-Z 0-9 _ -}.
     */
    String name();

    /**
     * The key of the entity that the command is for, of 1 to 512 characters. Each kind has its own
     * keys. The result must depend only on the command, and must be the same in every release.
     */
    String key(C command);

    /** The state of an entity before its first event, and after it is deleted. */
    S empty();

    /**
     * Decides on a command, like {@link EventSourced#decide}. Anything that it throws rejects a
     * client's command, and parks a command that an entity has sent. The timers of the decision
     * belong to this entity, and their names have at most 256 characters.
     *
     * <p>It also responds to {@link EntityClient#query}, on any replica: a query is a command whose
     * decision is {@link Decision#reply(Object)}.
     */
    Decision<E, R> decide(S state, Context context, C command);

    /**
     * The state after an event. Only the leader calls it, and the replicas store its result, so a
     * later release may change it. An exception rejects the command.
     */
    S apply(S state, E event);

    /**
     * Decides on a timer that is due, like {@link EventSourced#onTimer}. The reply is dropped.
     *
     * @param key the key of the entity that has scheduled the timer
     * @param timer the name that the entity gave to {@link Decision#schedule}. Check it, because
     *     after a rollback it may be from the later release. A timer that is ignored is gone, and
     *     one that throws is postponed
     */
    default Decision<E, R> onTimer(S state, Context context, String key, String timer) {
        throw new UnsupportedOperationException(
                "a timer is due, but the kind " + name() + " does not override onTimer");
    }

    /**
     * Starts a decision that sends a command to an entity of any kind in this group. The command is
     * decided exactly once, after all that this entity has sent to that entity before, and its
     * reply is dropped. A command that no kind takes rejects the decision.
     */
    default Effects send(Object command) {
        return Effects.NONE.send(command);
    }

    /**
     * Starts a decision that deletes this entity after its events, and cancels all of its timers.
     * The decision may also send and publish. A later command finds the {@link #empty} state.
     */
    default Effects delete() {
        return Effects.NONE.deleteEntity();
    }

    /**
     * See {@link EventSourced#version}. The kinds of a group share one version, the highest of
     * theirs, so raise it above those of all kinds.
     */
    default int version() {
        return 1;
    }

    /**
     * See {@link EventSourced#retired}. A name in the state cannot be retired, because an idle
     * entity keeps the JSON of the release that last wrote it. Use {@link #migration} instead.
     */
    default Set<String> retired() {
        return Set.of();
    }

    /**
     * Converts the states of earlier releases. Override it to remove, split or retype a field of
     * the state. Adding a field needs no migration.
     */
    default Migration<S> migration() {
        return Migration.none();
    }

    /**
     * How long this kind's events are kept for consumers that are added or rewound later. By
     * default they are kept only until the current consumers have them. {@code
     * ChronoUnit.FOREVER.getDuration()} keeps them for ever. A release can lengthen the time. A
     * shorter one applies only after an operator has confirmed it.
     */
    default Duration retention() {
        return Duration.ZERO;
    }

    /**
     * How long an idempotency key of this kind gets its first reply, from the first command on: see
     * {@link EntityClient#submit(Object, String, Duration)}. A change applies to later keys.
     */
    default Duration idempotencyWindow() {
        return Duration.ofDays(1);
    }

    /** The JSON of the four types. Override it to add Jackson modules. */
    default JsonMapping json() {
        return JsonMapping.DEFAULT;
    }
}
