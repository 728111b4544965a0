package io.ringfence.multijvm.guides;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.Terminal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code examples/seats} builds as a project of its own, and its unit tests pass. */
class SeatsExampleIT {
    @TempDir Path root;

    @Test
    void itBuildsAndItsTestsPass() throws IOException {
        Path example = Path.of("..", "examples", "seats");
        Files.copy(example.resolve("pom.xml"), root.resolve("pom.xml"));
        try (Stream<Path> sources = Files.walk(example.resolve("src"))) {
            for (Path each : sources.toList()) {
                Files.copy(each, root.resolve(example.relativize(each).toString()));
            }
        }
        LocalRepository.makeOnce();

        Terminal maven = LocalRepository.run("mvn test", root, "build");

        assertThat(maven.exitCode(Duration.ofMinutes(10))).as(maven::output).isZero();
        assertThat(maven.output()).contains("Tests run: 5, Failures: 0, Errors: 0");
    }
}
