package io.ringfence.app.internal.demo;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The file in which a running demo lists its nodes. With it, commands without {@code --url} keep
 * working while the first node is down.
 */
public final class DemoAddresses {
    private static final String FILE = "urls";
    private static final String LOOPBACK = "http://127\\.0\\.0\\.1:\\d{1,5}";

    private DemoAddresses() {}

    static void write(Path directory, List<URI> nodes) {
        String text = nodes.stream().map(URI::toString).collect(Collectors.joining(","));
        try {
            Files.writeString(directory.resolve(FILE), text + "\n");
        } catch (IOException e) {
            throw new DemoException(directory.resolve(FILE) + " cannot be written: " + e, e);
        }
    }

    static void remove(Path directory) {
        try {
            Files.deleteIfExists(directory.resolve(FILE));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * The comma-separated URLs of the demo in that directory, if {@code url} is the first. Only
     * loopback URLs are accepted, so that a file in the working directory cannot redirect a token.
     */
    public static Optional<String> startingWith(String url, Path directory) {
        Path file = directory.resolve(FILE);
        if (!Files.isReadable(file)) return Optional.empty();
        try {
            return Optional.of(Files.readString(file).strip())
                    .filter(text -> text.startsWith(url + ","))
                    .filter(text -> text.matches(LOOPBACK + "(," + LOOPBACK + ")*"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
