package io.ringfence.testkit;

import com.fasterxml.jackson.annotation.JsonPropertyOrder;
import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.entity.Entity;
import java.util.Locale;
import java.util.Set;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/** Releases of one kind of entity, which differ in their states. */
@SuppressWarnings("SameNameButDifferent") // each kind nests its own types
final class Cards {
    private Cards() {}

    record Load(String card, long cents, String note) {}

    static Load any(RandomGenerator random) {
        return new Load(
                "Card" + random.nextInt(5),
                random.nextInt(4),
                random.nextBoolean() ? null : "gift");
    }

    /** The command is also the event, so only the state can hold up a write. */
    abstract static class Card<S> implements Entity<S, Load, Load, Long> {
        private final Function<Load, S> state;

        Card(Function<Load, S> state) {
            this.state = state;
        }

        @Override
        public String name() {
            return "card";
        }

        @Override
        public String key(Load command) {
            return command.card();
        }

        @Override
        public S empty() {
            return state.apply(new Load(null, 0, null));
        }

        @Override
        public Decision<Load, Long> decide(S before, Context context, Load command) {
            return Decision.persist(command, command.cents());
        }

        @Override
        public S apply(S before, Load event) {
            return state.apply(event);
        }
    }

    static class First extends Card<First.State> {
        record State(String owner, long cents) {}

        First() {
            super(load -> new State(load.card(), load.cents()));
        }
    }

    /** Adds a field, and orders the others differently in the JSON. */
    static class Noted extends Card<Noted.State> {
        @JsonPropertyOrder({"owner", "note", "cents"})
        record State(long cents, String note, String owner) {}

        Noted() {
            super(load -> new State(load.cents(), load.note(), load.card()));
        }
    }

    static final class WithoutOwner extends Card<WithoutOwner.State> {
        record State(long cents) {}

        WithoutOwner() {
            super(load -> new State(load.cents()));
        }

        @Override
        public Set<String> retired() {
            return Set.of("card:State.owner");
        }
    }

    static final class OtherKeys extends First {
        @Override
        public String key(Load command) {
            return command.card().toLowerCase(Locale.ROOT);
        }
    }
}
