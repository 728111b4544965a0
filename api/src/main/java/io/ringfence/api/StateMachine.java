package io.ringfence.api;

import io.ringfence.protocol.EntryId;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * The state machine that a group replicates: a pure function over an immutable state. Every replica
 * calls it with the same commands in the same order, and must reach an equal state. So it may read
 * no clock, no random number and nothing outside its arguments; the time is {@link
 * Context#timeMillis()}.
 *
 * <p>Called on the replica's actor thread, one call at a time, once per committed entry, and again
 * from the newest snapshot on when the replica recovers. It must not block.
 *
 * <p>A later release that decides differently needs a {@link #version}. {@link EventSourced} state
 * machines need none.
 *
 * @param <S> state: immutable, preferably a persistent collection
 * @param <C> commands and queries
 * @param <R> replies
 */
public interface StateMachine<S, C, R> {
    /** The state before the first command. */
    S empty();

    /**
     * The state after the command, and the reply to it. An exception is a result too: the caller
     * gets {@code Rejected(Failed(message))} and the state stays as it was, on every replica alike.
     * That includes checked exceptions and {@link AssertionError}. A {@link VirtualMachineError} or
     * {@link LinkageError}, such as a stack overflow, may not happen on every node, and halts the
     * replica before the entry. The new state must not be null.
     */
    Applied<S, R> apply(S state, Context context, C command);

    /**
     * The highest state machine version that this release supports. Raise it in a release in which
     * {@link #apply} returns another result for the same arguments; the old rule stays for commands
     * of an earlier {@link Context#version}, because replicas apply these again when they recover:
     *
     * <pre>{@code
     * if (context.version() >= 2 && state.isBlocked(sku)) {
     *     throw new IllegalStateException("blocked");
     * }
     * }</pre>
     *
     * A version becomes active once all members of the group support it. At least 1.
     */
    default int version() {
        return 1;
    }

    /**
     * The kinds, fields and constants that earlier releases had, and that no stored data contains
     * any more, such as {@code "Event.Closed"} or {@code "Order.note"}. A release that lacks any
     * other name of the group's JSON is refused at its start, and the refusal gives the name. See
     * "Retiring a name" in {@code docs/use/releases.md}.
     */
    default Set<String> retired() {
        return Set.of();
    }

    /**
     * The reply to a query; an exception becomes {@code Rejected(Failed(message))}. The default
     * calls {@link #query(Object, Object)}. An override should reject commands, or their callers
     * will assume that the commands were applied.
     *
     * @param context has the current replicated time, and the last entry that the state includes
     */
    default R query(S state, Context context, C query) {
        return QueryContext.during(context, () -> query(state, query));
    }

    /**
     * Like {@link #query(Object, Context, Object)}, for an override that needs no context. The
     * default returns what {@link #apply} replies in the context of the query, and rejects a
     * command that would change the state. A test that calls this method directly has the time 0.
     */
    default R query(S state, C query) {
        Context context =
                QueryContext.current()
                        .orElseGet(() -> new Context(EntryId.ZERO, 0, version(), 0, Map.of()));
        Applied<S, R> applied = apply(state, context, query);
        if (state.equals(applied.state())) return applied.reply();
        throw new IllegalArgumentException("a command that changes the state: submit it");
    }

    /**
     * Whether the command can make the state larger. A full group rejects such commands, and still
     * takes the others, so return false for all that delete. Only the leader of a full group calls
     * it, on the leader's thread, and no replica repeats the call.
     *
     * @throws UnsupportedOperationException by default. The effect of the command is then unknown,
     *     as after any other exception: it is rejected only when memory is almost exhausted
     */
    default boolean mayGrow(C command) {
        throw new UnsupportedOperationException("the state machine does not override mayGrow");
    }

    /**
     * What a leader reserves at the start of its epoch, to answer queries that use something up,
     * such as unique numbers. Empty for a machine without such queries.
     *
     * @param ahead how far ahead to reserve time-based values, such as timestamps
     */
    default Optional<Reservation<S, C, R>> reservation(Duration ahead) {
        return Optional.empty();
    }

    /**
     * The change that a command made, for watches. Empty when it changed nothing, or when the
     * machine cannot be watched. Called right after {@link #apply}, with its arguments and its
     * result. Returns one value for everything that the command changed. After an exception,
     * watches have to start again. They may see the value as the codec decodes it.
     */
    default Optional<R> change(S before, Context context, C command, Applied<S, R> applied) {
        return Optional.empty();
    }

    /**
     * What a watch with that query sees of a change: all of it, a part, or nothing. This method and
     * the returned function are called on other threads than the replica's.
     *
     * @throws IllegalArgumentException if the query cannot be watched
     */
    default Function<R, Optional<R>> watched(C query) {
        throw new IllegalArgumentException("this state machine has nothing to watch");
    }

    /** Encodes commands and replies. */
    Codec<C, R> codec();

    /** Encodes the state for snapshots. */
    SnapshotCodec<S> snapshots();
}
