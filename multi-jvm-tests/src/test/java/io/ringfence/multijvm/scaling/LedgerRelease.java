package io.ringfence.multijvm.scaling;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.Application;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** A release of {@link io.ringfence.Ledger}, as the changes to its source. */
record LedgerRelease(String name, Map<String, String> changes) {
    private static final String DEBITED =
            "public record Debited(String pair, long cents) implements Event {}";
    private static final String CREDITED =
            "public record Credited(String pair, long number, long cents) implements Event {}";

    /** Takes the initializer of {@code cents}. */
    private static final String BEAN =
            """
            public static final class Debited implements Event {
                String pair;
                long cents%s;
                String currency = "EUR";
                Debited() {}
                Debited(String pair, long cents) { this.pair = pair; this.cents = cents; }
                String pair() { return pair; }
                long cents() { return cents; }
            }
            """;

    /** As Lombok generates it. Takes the name of the field for the cents. */
    private static final String BUILT =
            """
            @com.fasterxml.jackson.databind.annotation.JsonDeserialize(builder = Credited.B.class)
            public static final class Credited implements Event {
                private final String pair;
                private final long number;
                private final long %1$s;
                Credited(String p, long n, long c) { pair = p; number = n; %1$s = c; }
                String pair() { return pair; }
                long number() { return number; }
                long cents() { return %1$s; }
                public String toString() { return pair + " " + number + " " + %1$s; }
                @com.fasterxml.jackson.databind.annotation.JsonPOJOBuilder(withPrefix = "")
                public static final class B {
                    private String p;
                    private long n = 1;
                    private long c;
                    public B pair(String value) { p = value; return this; }
                    public B number(long value) { n = value; return this; }
                    public B %1$s(long value) { c = value; return this; }
                    public Credited build() { return new Credited(p, n, c); }
                }
            }
            """;

    /** Gives the state a field with a substitute, which each snapshot contains. */
    private static final String SUBSTITUTING =
            """
            PMap<String, String> notes, String currency) {
                public Book { if (currency == null) currency = "EUR"; }
                Book(Totals t, PMap<String, Long> s, PMap<String, Long> r, PMap<String, String> n) {
                    this(t, s, r, n, null);
                }
            }
            """;

    private static final String NOTES = "PMap<String, String> notes) {}";

    /**
     * Is broken until its node is repaired, and publishes the credits of accounts that start with
     * y. Has the classes that a shape of data format 4 does not cover.
     */
    static final LedgerRelease FIRST =
            new LedgerRelease(
                    "first",
                    Map.of(
                            DEBITED,
                            BEAN.formatted(""),
                            CREDITED,
                            BUILT.formatted("cents"),
                            NOTES,
                            SUBSTITUTING,
                            "if (broken",
                            "if (!Boolean.getBoolean(\"ledger.repaired\")",
                            "return publishes",
                            "return c.account().startsWith(\"y\")"));

    /** Removes a field from the event of a note, renames one, and gives one an initial value. */
    static final LedgerRelease WITHOUT_TEXT =
            new LedgerRelease(
                    "without-text",
                    Map.of(
                            DEBITED,
                            BEAN.formatted(" = 1"),
                            CREDITED,
                            BUILT.formatted("amount"),
                            NOTES,
                            SUBSTITUTING,
                            "record Noted(String account, String text)",
                            "record Noted(String account)",
                            "new Noted(c.account(), c.text())",
                            "new Noted(c.account())",
                            "e.text()",
                            "\"\""));

    private static final Path SOURCE = Path.of("../node/src/test/java/io/ringfence/Ledger.java");

    /** Compiles the release against that build of Ringfence, and returns its classes. */
    Path compile(Path jar) throws IOException {
        String source = Files.readString(SOURCE);
        for (Map.Entry<String, String> change : changes.entrySet()) {
            assertThat(source).containsOnlyOnce(change.getKey());
            source = source.replace(change.getKey(), change.getValue());
        }
        Path directory = Files.createDirectories(Path.of("target", "releases", "ledger-sources"));
        Path file = Files.writeString(directory.resolve("Ledger.java"), source);
        return Application.compile("ledger-" + name, jar, List.of(file));
    }
}
