package io.ringfence.multijvm.orders;

import io.ringfence.multijvm.harness.Application;
import io.ringfence.multijvm.harness.Sources;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** What a release changes in {@code src/test/releases/orders}. Any order of the changes works. */
enum Change {
    /**
     * A customer gets a phone, and a note gets an author. The repeat of an earlier note has none.
     */
    FIELD,

    /** There are vouchers, and a table of them. */
    KIND,

    /** The cents of an order become a price in euros and cents. */
    MIGRATION;

    private static final Path SOURCES = Path.of("src/test/releases/orders/orders");
    private static final String VOUCHER = "Voucher.java";

    private static final String MIGRATING =
            """
            public record Price(long euros, int cents) {}

            public record State(
                    String customer, String address, Price price, Progress progress, Notes notes) {
                State(String customer, String address, long cents, Progress progress, Notes notes) {
                    this(customer, address, new Price(cents / 100, (int) (cents % 100)), progress,
                            notes);
                }
                long cents() { return price.euros() * 100 + price.cents(); }
            }

            @Override
            public io.ringfence.entity.Migration<State> migration() {
                return io.ringfence.entity.Migration.from(Flat.class).to(State.class,
                    f -> new State(f.customer(), f.address(), f.cents(), f.progress(), f.notes()),
                    s -> new Flat(s.customer(), s.address(), s.cents(), s.progress(), s.notes()));
            }

            public record Flat(\
            """;

    /**
     * Compiles the release with those changes, and returns its classes.
     *
     * @param name as for {@link Application#compile}
     */
    static Path compile(String name, List<Change> changes) throws IOException {
        Sources sources = Sources.below(SOURCES).without(VOUCHER);
        for (Change change : changes) sources = change.edit(sources);
        return sources.compile(name);
    }

    private Sources edit(Sources sources) throws IOException {
        String table = ".withTable(shop, orders)";
        String vouchers = ".withTable(shop, StateTable.of(\"vouchers\", Voucher.class, pool))";
        return switch (this) {
            case FIELD ->
                    sources.replace("Customer.java", "(String name", "(String phone, String name")
                            .replace("Customer.java", " Note(", " Note(String author, ");
            case KIND ->
                    sources.with(VOUCHER, Files.readString(SOURCES.resolve(VOUCHER)))
                            .replace("Main.java", "new Order()", "new Order(), new Voucher()")
                            .replace("Main.java", table, table + vouchers);
            case MIGRATION -> sources.replace("Order.java", "public record State(", MIGRATING);
        };
    }
}
