package io.ringfence.multijvm.guides;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** A copy of {@code examples/spring-boot}, with one more test, which uses the remaining modules. */
final class SpringProject {
    static final String JAR = "java -jar target/jobs-1.jar";

    private static final String DEPENDENCY =
            "<dependency><groupId>%s</groupId><artifactId>%s</artifactId>"
                    + "<scope>%s</scope></dependency>";

    private SpringProject() {}

    /**
     * @param boot the version of Spring Boot; empty for that of the example
     */
    static void write(Path root, String boot) throws IOException {
        TutorialProject project = new TutorialProject(root);
        project.copy(Path.of("../examples/spring-boot"));
        String more =
                DEPENDENCY.formatted("io.ringfence", "ringfence-client", "test")
                        + DEPENDENCY.formatted("io.ringfence", "ringfence-app", "test");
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
        project.write(
                Map.of(
                        "pom.xml",
                        boot.isEmpty()
                                ? pom
                                : pom.replaceFirst("<version>.*?<", "<version>" + boot + "<"),
                        "src/test/java/jobs/OtherModulesTest.java",
                        Files.readString(Path.of("src/test/spring/OtherModulesTest.java"))));
    }
}
