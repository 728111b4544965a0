package io.ringfence.multijvm.guides;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The examples build as projects of their own, and their tests pass. */
class ExamplesIT {
    @TempDir Path root;

    @Test
    void theBankBuildsAndItsTestsPass() throws IOException {
        assertPasses("bank", 13);
    }

    /** {@link FromAkkaIT} runs it on three nodes. */
    @Test
    void theCartsMoveFromAkkaPersistenceAndBack() throws IOException {
        assertPasses("from-akka", 7);
    }

    /** Other tests compile and run its service for each change. */
    @Test
    @Tag("release")
    void theSeatsBuildAndTheirTestsPass() throws IOException {
        assertPasses("seats", 5);
    }

    /** Fetches Kafka, and starts a broker. */
    @Test
    @Tag("release")
    void theCartsFeedARealKafkaBroker() throws IOException {
        assertPasses("kafka", 2);
    }

    private void assertPasses(String example, int tests) throws IOException {
        TutorialProject project = new TutorialProject(root);
        project.copy(Path.of("..", "examples", example));
        assertThat(project.build("mvn test"))
                .contains("Tests run: " + tests + ", Failures: 0, Errors: 0");
    }
}
