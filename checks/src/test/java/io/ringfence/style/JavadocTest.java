package io.ringfence.style;

import static io.ringfence.style.Pages.found;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The published Javadoc shows the types that {@code bom/pom.xml} lists. */
class JavadocTest {
    private static final List<String> MODULES =
            List.of(
                    "api",
                    "persistence",
                    "node",
                    "http",
                    "client",
                    "app",
                    "testkit",
                    "spring-boot-starter");

    private final List<String> packages = new ArrayList<>();
    private final List<String> shown = new ArrayList<>();

    JavadocTest() {
        for (String include : found("\\(\\?x\\)(io/[^)]*)", Pages.text("bom/pom.xml"))) {
            String home = include.substring(0, include.indexOf('('));
            // The class Node of the Spring example is not the server's.
            if (!home.endsWith("/app/")) packages.add(home);
            found("\\| (\\w+)", include).forEach(name -> shown.add(home + name));
        }
    }

    /** About 90 for an application that embeds a replica, and 20 in the HTTP client. */
    @Test
    void theListIsShortAndItsTypesExist() {
        assertThat(shown).hasSizeBetween(50, 120).allMatch(JavadocTest::exists);
    }

    @Test
    void typesThatTheDevelopersPagesNameAreShown() {
        String pages =
                Pages.manual().stream()
                        .filter(page -> page.startsWith("docs/use/"))
                        .map(Pages::text)
                        .collect(joining());
        assertThat(found("`([A-Z]\\w+)", pages))
                .filteredOn(name -> packages.stream().anyMatch(home -> exists(home + name)))
                .contains("ReplicaHost")
                .as("list these in bom/pom.xml")
                .allMatch(name -> packages.stream().anyMatch(home -> shown.contains(home + name)));
    }

    private static boolean exists(String type) {
        return MODULES.stream()
                .map(module -> Pages.ROOT.resolve(module + "/src/main/java/" + type + ".java"))
                .anyMatch(Files::exists);
    }
}
