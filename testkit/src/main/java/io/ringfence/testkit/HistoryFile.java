package io.ringfence.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A file in the source tree that records the result of each log entry, one per line. An empty line
 * starts a new segment, from the empty state.
 *
 * @param version the state machine version at which the entries are applied
 */
record HistoryFile(Path path, int version, HistoryKind kind) {
    boolean exists() {
        return Files.exists(path);
    }

    /** Empty if the file does not exist. */
    List<String> lines() {
        return read(path);
    }

    /** Accepts the line ends and the byte order mark that editors on Windows write. */
    static List<String> read(Path path) {
        try {
            if (!Files.exists(path)) return List.of();
            return Files.readString(path).replaceFirst("^\uFEFF", "").lines().toList();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + path, e);
        }
    }

    static AssertionError missing(Path path) {
        return new AssertionError(
                path
                        + " is missing. Run this test on your own machine, and commit the file that"
                        + " it writes. On a build server, and where the sources are read-only, it"
                        + " writes none");
    }

    static void write(Path path, List<String> lines) {
        try {
            Files.createDirectories(path.toAbsolutePath().getParent());
            Files.writeString(path, String.join("\n", lines) + "\n");
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write " + path, e);
        }
    }
}
