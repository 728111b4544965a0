package io.ringfence.multijvm.effects;

import io.ringfence.multijvm.harness.Application;
import io.ringfence.multijvm.harness.NodeProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** {@code examples/seats}, compiled against this build. */
record SeatsRelease(Path classes) {
    static final Path EXAMPLE = Path.of("..", "examples", "seats").toAbsolutePath().normalize();

    static SeatsRelease compile() throws IOException {
        List<Path> sources =
                Stream.of("Seats", "Main", "Web", "Payments", "History")
                        .map(type -> EXAMPLE.resolve("src/main/java/seats/" + type + ".java"))
                        .toList();
        return new SeatsRelease(Application.compile("seats", NodeProcess.jar(), sources));
    }
}
