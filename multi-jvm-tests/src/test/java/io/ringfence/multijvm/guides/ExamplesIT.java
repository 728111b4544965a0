package io.ringfence.multijvm.guides;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The examples build as projects of their own, and their unit tests pass. */
class ExamplesIT {
    @TempDir Path root;

    @ParameterizedTest
    @CsvSource({"seats, 5", "bank, 3"})
    void itBuildsAndItsTestsPass(String example, int tests) throws IOException {
        TutorialProject project = new TutorialProject(root);
        project.copy(Path.of("..", "examples", example));
        assertThat(project.build("mvn test"))
                .contains("Tests run: " + tests + ", Failures: 0, Errors: 0");
    }
}
