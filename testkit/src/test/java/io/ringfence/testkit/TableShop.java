package io.ringfence.testkit;

import io.ringfence.api.Applied;
import io.ringfence.api.Codec;
import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.Effects;
import io.ringfence.api.EventSourced;
import io.ringfence.api.JsonCodec;
import io.ringfence.api.SnapshotCodec;
import io.ringfence.api.StateMachine;
import java.time.Instant;
import java.util.List;
import org.pcollections.TreePSet;

/**
 * Uses the types of {@link ChangeTable}. Each of the {@link TableReleases} is a subclass, whose
 * type arguments are records with a field for each row of a place.
 *
 * @param <F> the flags by which an event lets the state take a new value
 */
public abstract class TableShop<C, E, R, M, S, F>
        implements EventSourced<
                TableShop.State<S>,
                TableShop.Command<C, M>,
                TableShop.Event<E, F>,
                TableShop.Reply<R>> {
    static final String OUTBOX = "asked";

    public enum Action {
        /** Uses the value of the row in its place, and notes the row as done. */
        USE,
        RECEIVE,
        /** These three lead to a {@link #USE}, whose result is noted under their own name. */
        BY_TIMER,
        BY_MESSAGE,
        BY_HANDLER,
        /** Lets {@code apply} fill the state with the value of the row, without a flag. */
        WITHOUT_FLAG,
        READ
    }

    public record Command<C, M>(Action action, String row, String note, C value, M message) {}

    public record Event<E, F>(Action action, String row, String note, E value, F flags) {}

    public record Reply<R>(List<String> done, R value) {}

    public record State<S>(TreePSet<String> done, S value) {}

    /** The record of the row's place, with the value of that row; null for any other row. */
    protected abstract C inCommand(String row);

    protected abstract E inEvent(String row);

    protected abstract R inReply(String row);

    protected abstract M inMessage(String row);

    protected abstract S inState(String row);

    protected abstract F flags(String row);

    /** Whether the row's value may reach the state only with a flag. */
    protected abstract boolean needsFlag(String row);

    Command<C, M> command(Action action, String row) {
        return new Command<>(action, row, row, inCommand(row), null);
    }

    Command<C, M> useFor(Action cause, String row) {
        return new Command<>(Action.USE, row, cause.name(), null, null);
    }

    @Override
    public State<S> empty() {
        return new State<>(TreePSet.empty(), null);
    }

    @Override
    public Decision<Event<E, F>, Reply<R>> decide(
            State<S> state, Context context, Command<C, M> command) {
        String row = command.row();
        Reply<R> reply = new Reply<>(List.of(), inReply(row));
        Event<E, F> event = new Event<>(command.action(), row, command.note(), null, null);
        return switch (command.action()) {
            case USE -> use(row, command.note(), reply);
            case RECEIVE, WITHOUT_FLAG -> Decision.persist(event, reply);
            case BY_TIMER -> Decision.schedule(row, Instant.EPOCH).reply(reply);
            case BY_MESSAGE -> Effects.NONE.send(useFor(Action.BY_MESSAGE, row)).reply(reply);
            case BY_HANDLER -> Decision.publish(OUTBOX).persist(event, reply);
            case READ -> Decision.reply(new Reply<>(List.copyOf(state.done()), inReply(row)));
        };
    }

    private Decision<Event<E, F>, Reply<R>> use(String row, String note, Reply<R> reply) {
        M message = inMessage(row);
        if (message == null) {
            return Decision.persist(
                    new Event<>(Action.USE, row, note, inEvent(row), flags(row)), reply);
        }
        return Effects.NONE
                .send(new Command<>(Action.RECEIVE, row, note, null, message))
                .reply(reply);
    }

    @Override
    public Decision<Event<E, F>, Reply<R>> onTimer(State<S> state, Context context, String row) {
        return use(row, Action.BY_TIMER.name(), null);
    }

    @Override
    public State<S> apply(State<S> state, Event<E, F> event) {
        if (event.action() == Action.BY_HANDLER) return state;
        boolean fills =
                !needsFlag(event.row())
                        || event.flags() != null
                        || event.action() == Action.WITHOUT_FLAG;
        return new State<>(state.done().plus(event.note()), fills ? inState(event.row()) : null);
    }

    /** Counts its commands, which its log contains. */
    record Logged<C>(Class<C> commands) implements StateMachine<Long, C, Long> {
        @Override
        public Long empty() {
            return 0L;
        }

        @Override
        public Applied<Long, Long> apply(Long state, Context context, C command) {
            return new Applied<>(state + 1, state + 1);
        }

        @Override
        public Codec<C, Long> codec() {
            return JsonCodec.of(commands, Long.class);
        }

        @Override
        public SnapshotCodec<Long> snapshots() {
            return JsonCodec.snapshots(Long.class);
        }
    }
}
