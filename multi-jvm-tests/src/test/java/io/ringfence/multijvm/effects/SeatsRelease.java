package io.ringfence.multijvm.effects;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.Application;
import io.ringfence.multijvm.harness.NodeProcess;
import io.ringfence.multijvm.upgrades.ReleasedBuild;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** A release of {@code examples/seats}, compiled against a build of Ringfence. */
record SeatsRelease(Path jar, Path classes) {
    static final Path EXAMPLE = Path.of("..", "examples", "seats").toAbsolutePath().normalize();
    private static final Path SOURCES = EXAMPLE.resolve("src/main/java/seats");
    private static final Path FIRST = Path.of("src", "test", "releases", "seats", "seats");

    /** Without timers and outboxes. */
    static SeatsRelease first(Path jar) throws IOException {
        return compile(
                "first",
                jar,
                List.of(
                        FIRST.resolve("Seats.java"),
                        FIRST.resolve("Main.java"),
                        SOURCES.resolve("Web.java")));
    }

    /** The example of that build. */
    static SeatsRelease of(ReleasedBuild build) throws IOException {
        Path sources = build.root().resolve("examples/seats/src/main/java/seats");
        return compile("released", build.jar(), example(sources, sources.resolve("Seats.java")));
    }

    /** The example as it is. */
    static SeatsRelease second() throws IOException {
        return example("second", SOURCES.resolve("Seats.java"));
    }

    /** The example with a higher version. */
    static SeatsRelease third() throws IOException {
        String second = Files.readString(SOURCES.resolve("Seats.java"));
        assertThat(second).containsOnlyOnce("return 2;");
        Path source =
                Files.createDirectories(Path.of("target", "releases", "seats-sources"))
                        .resolve("Seats.java");
        return example(
                "third", Files.writeString(source, second.replace("return 2;", "return 3;")));
    }

    private static SeatsRelease example(String name, Path machine) throws IOException {
        return compile(name, NodeProcess.jar(), example(SOURCES, machine));
    }

    private static List<Path> example(Path sources, Path machine) {
        Stream<Path> others =
                Stream.of("Main", "Web", "Payments", "History")
                        .map(type -> sources.resolve(type + ".java"));
        return Stream.concat(Stream.of(machine), others).toList();
    }

    private static SeatsRelease compile(String name, Path jar, List<Path> sources)
            throws IOException {
        return new SeatsRelease(jar, Application.compile("seats-" + name, jar, sources));
    }
}
