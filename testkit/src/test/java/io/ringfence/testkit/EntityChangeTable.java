package io.ringfence.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.core.type.TypeReference;
import io.ringfence.entity.Entity;
import io.ringfence.entity.Migration;
import io.ringfence.testkit.TableKind.Select;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;

/**
 * The rows of the {@link ChangeTable} for entities: changes that are rolled out, rolled back and
 * rolled forward. Each row has a kind of its own. {@code EntityChangeChecks.kt} adds those in
 * Kotlin.
 */
@SuppressWarnings("SameNameButDifferent") // a record keeps its name when it joins a sealed type
public final class EntityChangeTable {
    /**
     * Two releases of a kind.
     *
     * @param name what a message about the change has to contain
     * @param inState whether the {@link TableKind#NEW} state contains that name
     */
    public record Row(TableKind<?, ?> before, TableKind<?, ?> after, String name, boolean inState) {
        @Override
        public String toString() {
            return before.name();
        }
    }

    private EntityChangeTable() {}

    public static List<Row> inJava() {
        return List.of(restructured(), twoSteps(), joined(), defaulted(), ignored(), substituted());
    }

    private static Row restructured() {
        record Rename(String key, int state) implements Select {}
        record Named(String name, String fax) {}
        record Split(String first, String last) {}
        var before = List.of(new Named(" ", null), new Named("Ann Lee", null));
        var after =
                List.of(new Split("", ""), new Split("Ann", "Lee"), new Split("Mary Ann", "Lee"));
        return new Row(
                new TableKind<Named, Rename>("restructured", Rename::new, before) {},
                new TableKind<Split, Rename>("restructured", Rename::new, after) {
                    @Override
                    public Migration<Split> migration() {
                        return Migration.from(Named.class)
                                .to(
                                        Split.class,
                                        old ->
                                                new Split(
                                                        old.name().split(" ", 2)[0],
                                                        old.name().split(" ", 2)[1]),
                                        now -> new Named(now.first() + " " + now.last(), null));
                    }
                },
                "revision",
                true);
    }

    private static Row twoSteps() {
        record Count(String key, int state) implements Select {}
        record Stock(long items, long reserved) {}
        var after = List.of(new Stock(0, 0), new Stock(7, 0), new Stock(7, 2));
        return new Row(
                new TableKind<List<Long>, Count>(
                        "two-steps", Count::new, List.of(List.of(0L), List.of(7L))) {},
                new TableKind<Stock, Count>("two-steps", Count::new, after) {
                    @Override
                    public Migration<Stock> migration() {
                        return Migration.from(new TypeReference<List<Long>>() {})
                                .to(Long.class, all -> all.get(0), List::of)
                                .to(Stock.class, items -> new Stock(items, 0), Stock::items);
                    }
                },
                "revision",
                true);
    }

    /** The subtypes have equal fields, so only the stored shape can tell which was there first. */
    sealed interface Command extends Select {
        record Refill(String key, int state) implements Command {}

        record Take(String key, int state) implements Command {}
    }

    private static Row joined() {
        @JsonIgnoreProperties(ignoreUnknown = true)
        record Take(String key, int state) implements Select {}
        return new Row(
                new TableKind<Integer, Take>("joined", Take::new, List.of(0, 1, 2)) {},
                new TableKind<Integer, Command>(
                        "joined",
                        (key, state) ->
                                state == TableKind.NEW
                                        ? new Command.Refill(key, state)
                                        : new Command.Take(key, state),
                        List.of(0, 1, 2)) {},
                "Refill",
                false);
    }

    private static Row defaulted() {
        record Pay(String key, int state) implements Select {}
        record Cents(long cents) {}
        record Money(long cents, String currency) {
            Money {
                if (currency == null) currency = "EUR";
            }
        }
        var after = List.of(new Money(0, "EUR"), new Money(5, "EUR"), new Money(5, "USD"));
        return new Row(
                new TableKind<Cents, Pay>(
                        "defaulted", Pay::new, List.of(new Cents(0), new Cents(5))) {},
                new TableKind<Money, Pay>("defaulted", Pay::new, after) {},
                "currency",
                true);
    }

    /** The name of the new field is also a value of the plain state. */
    private static Row ignored() {
        record Note(String key, int state) implements Select {}
        @JsonIgnoreProperties(ignoreUnknown = true)
        record Lenient(String text) {}
        record Signed(String text, String author) {}
        var after =
                List.of(
                        new Signed("", null),
                        new Signed("author", null),
                        new Signed("author", "ann"));
        return new Row(
                new TableKind<Lenient, Note>(
                        "ignored", Note::new, List.of(new Lenient(""), new Lenient("author"))) {},
                new TableKind<Signed, Note>("ignored", Note::new, after) {},
                "author",
                true);
    }

    enum Fallback {
        NONE,
        RED;

        @JsonCreator
        static Fallback of(String name) {
            return name.equals("RED") ? RED : NONE;
        }
    }

    private static Row substituted() {
        record Paint(String key, int state) implements Select {}
        enum Color {
            NONE,
            RED,
            BLUE
        }
        return new Row(
                new TableKind<Fallback, Paint>(
                        "substituted", Paint::new, List.of(Fallback.values())) {},
                new TableKind<Color, Paint>("substituted", Paint::new, List.of(Color.values())) {},
                "BLUE",
                true);
    }

    /** A history accepts the change, and tells the earlier types from a mistake. */
    public static void checkWithHistory(List<Row> rows, Path folder) {
        String[] names = rows.stream().map(Row::name).toArray(String[]::new);
        EntityCheck before =
                check(rows.stream().map(Row::before).toList(), TableKind.PLAIN, folder);
        EntityCheck after = check(rows.stream().map(Row::after).toList(), TableKind.NEW, folder);
        before.run();

        assertThat(Printed.about("this release", after::run))
                .contains(names)
                .contains("cannot be converted back to revision 1");
        assertThat(Printed.about("this release", after::run)).isEmpty();
        assertThatThrownBy(before::run)
                .hasMessageContaining("a node would start it as a rollback")
                .hasMessageContainingAll(names);
    }

    @SuppressWarnings("unchecked") // each supplier gives a kind
    private static EntityCheck check(List<? extends TableKind<?, ?>> kinds, int last, Path folder) {
        Supplier<?>[] all =
                kinds.stream().<Supplier<?>>map(kind -> () -> kind).toArray(Supplier<?>[]::new);
        return MachineCheck.ofEntities((Supplier<? extends Entity<?, ?, ?, ?>>[]) all)
                .commands(
                        random ->
                                kinds.get(random.nextInt(kinds.size()))
                                        .command("a", random.nextInt(last + 1)))
                .seeds(1)
                .history(new HistoryFolder(folder, true));
    }
}
