package io.ringfence.multijvm.guides;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.Await;
import io.ringfence.multijvm.harness.BuildsAhead;
import io.ringfence.multijvm.harness.NodeProcess;
import io.ringfence.multijvm.harness.Ports;
import io.ringfence.multijvm.harness.Terminal;
import io.ringfence.multijvm.upgrades.ReleasedBuild;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The README's example and the examples of the last release compile and run with this build,
 * unchanged apart from the steps in the changelog. {@link TutorialIT} follows the tutorial of that
 * release.
 */
@Tag("release")
class ReleasedProgramsIT {
    private static final Duration START = Duration.ofMinutes(5);

    /** An example's ports lie up to this far above its first one. */
    private static final int PORTS = 210;

    /** The changelog's step for a kind that acts on a timer which it never scheduled. */
    private static final String TIMER_NAMES =
            """
            -                : delete().reply(Status.UNKNOWN);
            +                : timer.equals("delete")
            +                        ? delete().reply(Status.UNKNOWN)
            +                        : Decision.reply(s.status());
            """;

    @TempDir Path root;

    @BuildsAhead.Build
    static ReleasedBuild released() throws IOException {
        return ReleasedBuild.get();
    }

    @Test
    void theExampleOfTheReadmeRunsAndKeepsItsState() throws IOException {
        String readme = Files.readString(released().root().resolve("README.md"));
        String example =
                Pattern.compile("(?s)```java\n(.*?)```")
                        .matcher(readme)
                        .results()
                        .findFirst()
                        .orElseThrow()
                        .group(1);
        Files.writeString(
                root.resolve("Tickets.java"), example.replace(":25520", ":" + Ports.free()));
        for (int left : new int[] {98, 96}) {
            Terminal java =
                    Terminal.run(
                            "java -cp '" + NodeProcess.jar() + "' Tickets.java",
                            root,
                            "tickets",
                            "-Dlogback.configurationFile=io/ringfence/app/logback.xml");
            java.succeeds(START);
            assertThat(java.output()).contains("sold, " + left + " left");
        }
    }

    /** The tests of the example for Spring Boot start its application. */
    @ParameterizedTest
    @ValueSource(strings = {"bank", "seats", "spring-boot"})
    void anExampleBuildsAndItsTestsPass(String example) throws IOException {
        TutorialProject project = copy(example);
        if (example.equals("bank")) {
            project.change(Map.of("src/main/java/bank/Transfer.java", TIMER_NAMES));
        }
        assertThat(project.build("mvn test"))
                .containsPattern("Tests run: [1-9]\\d*, Failures: 0, Errors: 0, Skipped: 0\n");
    }

    @ParameterizedTest
    @CsvSource({
        "bank, BANK_PORT, /balance, account=a2",
        "seats, SEATS_PORT, /hold, seat=A1&customer=ann&seconds=60"
    })
    void anExampleStartsItsNodesAndResponds(
            String example, String variable, String path, String form)
            throws IOException, InterruptedException {
        copy(example);
        int port = Ports.freeInARow(PORTS);
        String command =
                "env RINGFENCE_JAR='%s' %s=%d bash run"
                        .formatted(NodeProcess.jar(), variable, port);
        Terminal demo = Terminal.run(command, root, "demo");
        try {
            Await.until(
                    "the example is ready",
                    START,
                    () -> demo.output().contains("Ready.") || !demo.isAlive(),
                    demo::output);
            assertThat(demo.output()).contains("Ready.");
            HttpRequest request =
                    HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + (port + 1) + path))
                            .POST(HttpRequest.BodyPublishers.ofString(form))
                            .timeout(START)
                            .build();
            var response =
                    HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
            assertThat(response.statusCode()).as(response::body).isEqualTo(200);
        } finally {
            demo.handle().children().forEach(ProcessHandle::destroyForcibly);
            // The example stops the databases that its nodes leave behind.
            demo.end();
        }
    }

    private TutorialProject copy(String example) throws IOException {
        TutorialProject project = new TutorialProject(root);
        project.copy(released().root().resolve("examples").resolve(example));
        return project;
    }
}
