package io.ringfence.multijvm.guides;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code examples/seats} builds as a project of its own, and its unit tests pass. */
class SeatsExampleIT {
    @TempDir Path root;

    @Test
    void itBuildsAndItsTestsPass() throws IOException {
        TutorialProject project = new TutorialProject(root);
        project.copy(Path.of("..", "examples", "seats"));
        assertThat(project.build("mvn test")).contains("Tests run: 5, Failures: 0, Errors: 0");
    }
}
