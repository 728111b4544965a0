package io.ringfence.released;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;

/** What the release offered, a name a line. */
enum ReleasedList {
    SETTINGS("settings.conf"),
    COMMANDS("commands.txt");

    private final Path file;

    ReleasedList(String name) {
        this.file = Path.of("src/test/resources/released").resolve(name);
    }

    /**
     * @param offered what is offered today, which {@code -Drewrite} puts in its place
     */
    List<String> lines(Supplier<List<String>> offered) throws IOException {
        if (System.getProperty("rewrite") != null) Files.write(file, offered.get());
        List<String> lines = Files.readAllLines(file);
        if (lines.isEmpty()) throw new IllegalStateException(file + " names nothing");
        return lines;
    }
}
