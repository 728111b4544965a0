package io.ringfence.table;

import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.entity.Entity;
import io.ringfence.entity.Migration;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;

/** The releases of one kind of entity. Each write counts a visit, and sets the name. */
final class Customers {
    private Customers() {}

    record Visit(String key, String name) {}

    record Tag(String text, int weight) {}

    record Named(String name, String fax, int visits, List<Tag> tags, Map<Tag, Integer> uses) {}

    abstract static class Release<S> implements Entity<S, Visit, String, Boolean> {
        @Override
        public String name() {
            return "customer";
        }

        @Override
        public String key(Visit command) {
            return command.key();
        }

        @Override
        public Decision<String, Boolean> decide(S state, Context context, Visit command) {
            return Decision.persist(command.name(), true);
        }
    }

    static final class First extends Release<Named> {
        @Override
        public Named empty() {
            return named("", 0);
        }

        @Override
        public Named apply(Named state, String name) {
            return named(name, state.visits() + 1);
        }
    }

    private static Named named(String name, int visits) {
        return new Named(name, "555", visits, List.of(new Tag("a", 1)), Map.of(new Tag("b", 2), 1));
    }

    record Coloured(String text, int weight, String colour) {}

    record Extended(
            String name,
            String fax,
            int visits,
            List<Coloured> tags,
            Map<Coloured, Integer> uses,
            int points) {}

    /** Adds fields to the first release: to the state, to an element, and to a key. */
    static final class Extending extends Release<Extended> {
        @Override
        public Extended empty() {
            return new Extended("", null, 0, List.of(), Map.of(), 0);
        }

        @Override
        public Extended apply(Extended old, String name) {
            return new Extended(name, old.fax(), old.visits() + 1, old.tags(), old.uses(), 0);
        }
    }

    record Split(String first, String last, BigDecimal visits) {}

    /** Splits the name, and drops the other fields. */
    abstract static class Splitting extends Release<Split> {
        abstract Split split(String name, int visits);

        @Override
        public Migration<Split> migration() {
            return Migration.from(Named.class)
                    .to(
                            Split.class,
                            old -> split(old.name(), old.visits()),
                            now -> named(now.first() + " " + now.last(), now.visits().intValue()));
        }

        @Override
        public Split empty() {
            return split(" ", 0);
        }

        @Override
        public Split apply(Split state, String name) {
            return split(name, state.visits().intValue() + 1);
        }
    }

    /** Fails on a single word, loses a third word, and gives one name a number with a fraction. */
    static final class Faulty extends Splitting {
        @Override
        Split split(String name, int visits) {
            String[] words = name.split(" ", -1);
            BigDecimal number = BigDecimal.valueOf(visits).setScale(name.equals("Dee X") ? 1 : 0);
            return new Split(words[0], words[1], number);
        }
    }

    static final class Corrected extends Splitting {
        @Override
        Split split(String name, int visits) {
            String[] words = name.split(" ", 2);
            return new Split(
                    words[0], words.length > 1 ? words[1] : "", BigDecimal.valueOf(visits));
        }
    }
}
