package io.ringfence.multijvm.guides;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A copy of {@code examples/spring-boot}, with the manual's YAML and entities, and with more tests,
 * which use the remaining modules, JPA and mocks.
 */
final class SpringProject {
    static final String JAR = "java -jar target/jobs-1.jar";

    private static final String SETTINGS = "src/main/resources/application.yml";
    private static final String DEPENDENCY =
            "<dependency><groupId>%s</groupId><artifactId>%s</artifactId>"
                    + "<scope>%s</scope></dependency>";

    private static final String IMPORTS =
            """
            package shop;

            import io.ringfence.api.Outcome;
            import io.ringfence.entity.EntityClient;
            import java.time.Duration;
            import java.util.concurrent.CompletionStage;
            import org.springframework.web.bind.annotation.*;
            """;

    private SpringProject() {}

    private static Stream<String> manual(String language) throws IOException {
        return Pattern.compile("(?ms)^```" + language + "\n(.*?)^```$")
                .matcher(Files.readString(Path.of("../docs/use/spring-boot.md")))
                .results()
                .map(block -> block.group(1));
    }

    /** The manual's controller, and the tutorial's entities. They are only compiled. */
    private static Map<String, String> entities() throws IOException {
        Map<String, String> tutorial = TutorialPage.read("tutorial.md", Map.of()).takeFiles();
        return Map.of(
                "src/test/java/shop/Stock.java",
                tutorial.get("src/main/java/shop/Stock.java"),
                "src/test/java/shop/Order.java",
                tutorial.get("src/main/java/shop/Order.java"),
                "src/test/java/shop/StockController.java",
                IMPORTS + manual("java").findFirst().orElseThrow());
    }

    /** The manual's YAML for a group of several nodes, or else all its other YAML. */
    static String manualYaml(boolean ofSeveralNodes) throws IOException {
        return manual("yaml")
                .map(yaml -> "---\n" + yaml)
                .filter(yaml -> yaml.contains("voters:") == ofSeveralNodes)
                .collect(Collectors.joining());
    }

    /**
     * @param boot the version of Spring Boot; empty for that of the example
     */
    static void write(Path root, String boot) throws IOException {
        TutorialProject project = new TutorialProject(root);
        project.copy(Path.of("../examples/spring-boot"));
        project.write(entities());
        String more =
                DEPENDENCY.formatted("io.ringfence", "ringfence-client", "test")
                        + DEPENDENCY.formatted("io.ringfence", "ringfence-app", "test");
        // Spring Boot 3.3 has no @MockitoBean.
        if (!boot.startsWith("3.3.")) {
            more +=
                    DEPENDENCY.formatted(
                            "org.springframework.boot", "spring-boot-starter-data-jpa", "test");
            project.write(
                    Map.of(
                            "src/test/java/ledger/WrappedBeansTest.java",
                            Files.readString(Path.of("src/test/spring/WrappedBeansTest.java"))));
        }
        if (boot.startsWith("4.")) {
            for (String starter : List.of("zipkin", "restclient")) {
                more +=
                        DEPENDENCY.formatted(
                                "org.springframework.boot",
                                "spring-boot-starter-" + starter,
                                "compile");
            }
        }
        String pom =
                Files.readString(root.resolve("pom.xml"))
                        .replace("\n    </dependencies>", more + "</dependencies>");
        if (boot.startsWith("4.")) pom = pom.replace("${jackson-bom.", "${jackson-2-bom.");
        // The example's own probes would hide an omission in the manual.
        String settings =
                Files.readString(root.resolve(SETTINGS)).replaceAll(".*(probes|readiness).*\n", "");
        project.write(
                Map.of(
                        SETTINGS,
                        settings + manualYaml(false),
                        "pom.xml",
                        boot.isEmpty()
                                ? pom
                                : pom.replaceFirst("<version>.*?<", "<version>" + boot + "<"),
                        "src/test/java/jobs/OtherModulesTest.java",
                        Files.readString(Path.of("src/test/spring/OtherModulesTest.java"))));
    }
}
