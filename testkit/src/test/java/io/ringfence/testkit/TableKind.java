package io.ringfence.testkit;

import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.entity.Entity;
import java.util.List;
import java.util.function.BiFunction;

/**
 * One release of a kind in the {@link EntityChangeTable}. A command selects one of its states, and
 * is also the event.
 */
public abstract class TableKind<S, C extends TableKind.Select> implements Entity<S, C, C, Void> {
    /** The state that both releases have. The one before it is the empty state. */
    static final int PLAIN = 1;

    /** The state of a command that needs the later release. */
    static final int NEW = 2;

    static final String OUTBOX = "selected";

    /** The common fields of all commands. */
    public interface Select {
        String key();

        int state();
    }

    private final String name;
    private final BiFunction<String, Integer, C> commands;
    private final List<S> states;

    protected TableKind(String name, BiFunction<String, Integer, C> commands, List<S> states) {
        this.name = name;
        this.commands = commands;
        this.states = states;
    }

    C command(String key, int state) {
        return commands.apply(key, state);
    }

    S state(int number) {
        return states.get(number);
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public String key(C command) {
        return command.key();
    }

    @Override
    public S empty() {
        return state(0);
    }

    @Override
    public Decision<C, Void> decide(S state, Context context, C command) {
        return Decision.publish(OUTBOX).persist(command, null);
    }

    @Override
    public S apply(S state, C event) {
        return state(event.state());
    }
}
