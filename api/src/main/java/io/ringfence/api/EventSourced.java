package io.ringfence.api;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * An event-sourced state machine. The leader handles each command once, and produces events and a
 * reply. Every replica applies the events. {@link #decide} may therefore change in any release
 * without affecting earlier decisions.
 *
 * <p>Called on actor threads, one call at a time for each replica or leader. Must not block: while
 * {@code decide} runs, the leader does nothing else, and a leader that is unresponsive for too long
 * is replaced.
 *
 * @param <S> state: immutable, preferably a persistent collection
 * @param <C> commands and queries
 * @param <E> events
 * @param <R> replies
 */
public interface EventSourced<S, C, E, R> {
    /** The state before the first event. */
    S empty();

    /**
     * Decides on a command. Only the leader calls it, before the command is durable: no client sees
     * the decision until a majority has it on disk. It may read a clock or draw a random number,
     * but must have no side effects, because the decisions of a replaced leader may never be
     * committed.
     *
     * <p>Anything that it throws, errors included, rejects the command: the caller gets {@code
     * Rejected(Failed(message))}, and nothing changes. So does an event that its codec does not
     * read back as it was, and a reply that cannot be encoded.
     *
     * @param state the state after all earlier decisions, including those that are not committed
     *     yet
     */
    Decision<E, R> decide(S state, Context context, C command);

    /**
     * The state after an event. Every replica calls it with the same events in the same order, and
     * again when it recovers, so it must depend only on its arguments. An event that was once
     * written keeps its meaning in every later release. It gets each event as the codec decodes it,
     * on the leader too. An exception or a null state on the leader rejects the command; an
     * exception on another replica halts that replica.
     */
    S apply(S state, E event);

    /**
     * Decides on a timer that is due: see {@link Decision#schedule}. The leader calls it like
     * {@link #decide}, and before it decides on any later command. The reply is dropped, and may be
     * null. If it throws, the timer is postponed, by one second at first and by five minutes at
     * most.
     */
    default Decision<E, R> onTimer(S state, Context context, String key) {
        throw new UnsupportedOperationException(
                "a timer is due, but the state machine does not override onTimer");
    }

    /**
     * Returns the reply to a query; an exception becomes {@code Rejected(Failed(message))}. The
     * default returns the reply of {@link #decide}, and rejects a command that has events or
     * effects.
     *
     * @param context has the current replicated time, and the last entry that the state includes
     */
    default R query(S state, Context context, C query) {
        Decision<E, R> decision = decide(state, context, query);
        if (decision.events().isEmpty() && decision.effects().isEmpty()) {
            return decision.replyFrom(state);
        }
        throw new IllegalArgumentException("a command that changes the state: submit it");
    }

    /**
     * Whether the command can make the state larger, or add timers or outbox events. A full group
     * rejects such a command unless its decision changes nothing, and still takes the others. Only
     * the leader of a full group calls it, after {@link #decide}.
     *
     * @throws UnsupportedOperationException by default. The leader then compares the sizes of the
     *     collections in the states before and after the command, as after any other exception. It
     *     does not see into their elements, so override this method if collections are nested
     */
    default boolean mayGrow(C command) {
        throw new UnsupportedOperationException("the state machine does not override mayGrow");
    }

    /**
     * The change that a command made, for watches. Empty if there is nothing to report. Returns one
     * value for all events of the command. After an exception, watches have to start again.
     */
    default Optional<R> change(S before, Context context, List<E> events, S after) {
        return Optional.empty();
    }

    /** See {@link StateMachine#watched}. */
    default Function<R, Optional<R>> watched(C query) {
        throw new IllegalArgumentException("this state machine has nothing to watch");
    }

    /**
     * The highest state machine version that this release supports, at least 1. Raise it for a
     * change of meaning that must start only when all nodes are upgraded, and make {@code decide}
     * check {@link Context#version}. New kinds and fields in the default JSON need no version, but
     * those in a codec of your own do.
     */
    default int version() {
        return 1;
    }

    /** See {@link StateMachine#retired}. */
    default Set<String> retired() {
        return Set.of();
    }

    /** The JSON of the three default codecs. Override it to add Jackson modules. */
    default JsonMapping json() {
        return JsonMapping.DEFAULT;
    }

    /**
     * Encodes commands and replies. The default is the JSON of {@link JsonCodec}, for the type
     * arguments that the implementing class declares. Empty lists and maps are omitted, and a
     * missing one is read as empty.
     *
     * @throws IllegalArgumentException if the class does not declare all type arguments
     */
    default Codec<C, R> codec() {
        return json().typesOf(this).codec();
    }

    /** Encodes events; by default as JSON, like {@link #codec}. */
    default EventCodec<E> events() {
        return json().typesOf(this).events();
    }

    /** Encodes the state for snapshots; by default as JSON, like {@link #codec}. */
    default SnapshotCodec<S> snapshots() {
        return json().typesOf(this).snapshots();
    }
}
