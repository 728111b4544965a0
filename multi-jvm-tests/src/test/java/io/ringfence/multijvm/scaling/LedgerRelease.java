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
    /**
     * Is broken until its node is repaired, and publishes the credits of accounts that start with
     * y.
     */
    static final LedgerRelease FIRST =
            new LedgerRelease(
                    "first",
                    Map.of(
                            "if (broken",
                            "if (!Boolean.getBoolean(\"ledger.repaired\")",
                            "return publishes",
                            "return c.account().startsWith(\"y\")"));

    /** Removes a field from the event of a note. */
    static final LedgerRelease WITHOUT_TEXT =
            new LedgerRelease(
                    "without-text",
                    Map.of(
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
