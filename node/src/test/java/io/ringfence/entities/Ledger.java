package io.ringfence.entities;

import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.entity.Entity;
import io.ringfence.entity.Migration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** Two releases of a large entity. Each command is the seed of a random change. */
public abstract class Ledger<S> implements Entity<S, Ledger.Edit, Long, Void> {
    public enum Action {
        CHANGE,
        CHANGE_AND_SCHEDULE,
        SCHEDULE,
        DELETE
    }

    public record Edit(String key, Action action, long seed) {}

    public record Line(long amount, String text) {}

    public record Lines(long sum, List<Line> lines) {
        /** Mostly small changes at the front, in the middle or at the end. */
        public Lines changed(long seed) {
            Random random = new Random(seed);
            List<Line> all = new ArrayList<>(lines);
            if (all.isEmpty()) {
                for (int n = random.nextInt(150); n >= 0; n--) all.add(line(random));
            }
            for (int n = random.nextInt(4); n > 0 && !all.isEmpty(); n--) {
                int at = List.of(0, random.nextInt(all.size()), all.size() - 1).get(n - 1);
                switch (random.nextInt(6)) {
                    case 0 -> all.add(at, line(random));
                    case 1 -> all.add(line(random));
                    case 2 -> all.set(at, line(random));
                    case 3 -> all.add(all.remove(at));
                    case 4 -> all.add(0, all.get(at));
                    default -> all.subList(at, Math.min(all.size(), at + 4)).clear();
                }
            }
            return new Lines(all.stream().mapToLong(Line::amount).sum(), List.copyOf(all));
        }

        private static Line line(Random random) {
            return new Line(random.nextInt(1_000), "é" + Long.toHexString(random.nextLong()));
        }
    }

    public record Book(String owner, Lines entries) {}

    public static final class First extends Ledger<Lines> {
        @Override
        public Lines empty() {
            return new Lines(0, List.of());
        }

        @Override
        public Lines apply(Lines state, Long seed) {
            return state.changed(seed);
        }
    }

    public static final class Second extends Ledger<Book> {
        @Override
        public Book empty() {
            return new Book("", new Lines(0, List.of()));
        }

        @Override
        public Book apply(Book state, Long seed) {
            return new Book(state.owner(), state.entries().changed(seed));
        }

        @Override
        public Migration<Book> migration() {
            return Migration.from(Lines.class)
                    .to(Book.class, lines -> new Book("ann", lines), Book::entries);
        }
    }

    @Override
    public String name() {
        return "ledger";
    }

    @Override
    public String key(Edit edit) {
        return edit.key();
    }

    @Override
    public Decision<Long, Void> decide(S state, Context context, Edit edit) {
        String timer = "t" + (edit.seed() & 3);
        Instant at = Instant.ofEpochMilli(edit.seed() >>> 24);
        return switch (edit.action()) {
            case CHANGE -> Decision.persist(edit.seed(), null);
            case CHANGE_AND_SCHEDULE -> Decision.schedule(timer, at).persist(edit.seed(), null);
            case SCHEDULE -> Decision.schedule(timer, at).reply(null);
            case DELETE -> delete().reply(null);
        };
    }
}
