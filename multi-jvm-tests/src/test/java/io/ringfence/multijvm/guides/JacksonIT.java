package io.ringfence.multijvm.guides;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The tutorial's project, with other libraries that bring or set a version of Jackson. */
class JacksonIT {
    private static final String SERIALIZERS =
            "<dependency><groupId>com.typesafe.akka</groupId>"
                    + "<artifactId>akka-serialization-jackson_2.13</artifactId></dependency>";
    private static final String OLD_JACKSON =
            """
            <dependency><groupId>com.fasterxml.jackson</groupId><artifactId>jackson-bom</artifactId>
            <version>2.13.5</version><type>pom</type><scope>import</scope></dependency>
            """;
    private static final String MANAGED = "<dependencyManagement>\n        <dependencies>";
    private static final String FIRST = "\n    <dependencies>";
    private static final String LAST = "\n    </dependencies>";

    @TempDir Path root;

    @Test
    void theSerializersAreTheFirstDependency() throws IOException {
        assertPasses("beside*", FIRST, FIRST + SERIALIZERS);
    }

    @Test
    @Tag("release")
    void theSerializersAreTheLastDependency() throws IOException {
        assertPasses("beside*", LAST, SERIALIZERS + LAST);
    }

    @Test
    @Tag("release")
    void anOlderJacksonIsRefused() throws IOException {
        assertPasses("older*", MANAGED, MANAGED + OLD_JACKSON);
    }

    private void assertPasses(String test, String place, String replacement) throws IOException {
        String pom = TutorialPage.read("tutorial.md", Map.of()).takeFiles().get("pom.xml");
        assertThat(pom).containsOnlyOnce(place);
        TutorialProject project = new TutorialProject(root);
        project.write(
                Map.of(
                        "pom.xml",
                        pom.replace(place, replacement),
                        "src/test/java/shop/JacksonTest.java",
                        Files.readString(Path.of("src/test/jackson/JacksonTest.java"))));
        assertThat(project.build("mvn test -Dtest='JacksonTest#" + test + "'"))
                .contains("Tests run: 1, Failures: 0, Errors: 0");
    }
}
