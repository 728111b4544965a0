package io.ringfence.multijvm.guides;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.Application;
import io.ringfence.multijvm.harness.Await;
import io.ringfence.multijvm.harness.ClientAccess;
import io.ringfence.multijvm.harness.NodeProcess;
import io.ringfence.multijvm.harness.Ports;
import io.ringfence.multijvm.harness.SharedClasses;
import io.ringfence.multijvm.harness.Terminal;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.hc.client5.http.classic.methods.HttpGet;
import org.apache.hc.client5.http.classic.methods.HttpPost;
import org.apache.hc.client5.http.classic.methods.HttpUriRequestBase;
import org.apache.hc.core5.http.io.entity.StringEntity;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two nodes of {@code examples/bank} lose their disks, and the manual's commands recover it. */
@Tag("ci")
class BankRecoveryIT {
    private static final Path EXAMPLE =
            Path.of("..", "examples", "bank", "src", "main").toAbsolutePath();
    private static final Duration WITHIN = Duration.ofMinutes(4);
    private static final String TOTAL =
            "{\"accounts\":100,\"cents\":10000000,\"sent\":%1$d,\"received\":%1$d}";

    /** The bank uses four ports above each of this one, and 100 and 200 more. */
    private final int base = Ports.freeInARow(205);

    private final String[] archive = SharedClasses.options().toArray(String[]::new);
    private final TutorialPage page =
            TutorialPage.read("../operate/backup-and-recovery.md", Map.of());

    @TempDir Path root;
    private Terminal bank;
    private int commands;

    @AfterEach
    void stop() {
        if (bank != null) bank.end();
    }

    @Test
    void theManualRecoversTwoLostDisks() throws Exception {
        page.takeOnly("## Recover a group with partitions");
        Path classes = compile();
        installLauncher();
        start(classes);
        transfer(1);
        bank.end();
        for (String lost : List.of("r3", "r4")) {
            Files.move(root.resolve("data").resolve(lost), root.resolve(lost + "-lost"));
        }

        assertThat(next(1)).contains("there are no findings of r2 yet");
        assertThat(next(1))
                .contains("is recovered from r1", "is recovered from r2", "keeps its majority");
        assertThat(next(0)).contains("r1 is prepared");
        assertThat(next(0)).contains("r2 is prepared");
        start(classes);
        transfer(2);

        String partitions = page.takeCommand();
        Await.until(
                "all serve",
                WITHIN,
                () -> run(partitions).output().contains("8 of 8 partitions serve"));
        assertThat(next(0)).contains("nothing to accept");
        assertThat(next(0)).contains("saved 8 partitions of the group accounts");
        assertThat(page.isDone()).isTrue();
    }

    private static Path compile() throws IOException {
        try (Stream<Path> files = Files.walk(EXAMPLE.resolve("java"))) {
            return Application.compile(
                    "bank", NodeProcess.jar(), files.filter(Files::isRegularFile).toList());
        }
    }

    /** The real one would check whether it has to build the jar. */
    private void installLauncher() throws IOException {
        String script =
                """
                #!/bin/sh
                export RINGFENCE_URL=http://127.0.0.1:%d RINGFENCE_TIMEOUT=30s
                exec java -jar '%s' "$@"
                """
                        .formatted(base + 101, NodeProcess.jar());
        Path launcher = Files.writeString(root.resolve("ringfence"), script);
        Files.setPosixFilePermissions(launcher, PosixFilePermissions.fromString("rwx------"));
    }

    private void start(Path classes) {
        // Ringfence comes first, so that its class data sharing archive matches.
        String line =
                "java -Dbank.base-port=%d -cp '%s:%s:%s' bank.demo.Demo data"
                        .formatted(base, NodeProcess.jar(), classes, EXAMPLE.resolve("resources"));
        bank = Terminal.run(line, root, "bank", archive);
        Await.until(
                "the bank is ready",
                WITHIN,
                () -> bank.output().contains("Ready.") || !bank.isAlive(),
                bank::output);
        assertThat(bank.output()).contains("Ready.");
    }

    /** Runs the page's next command, and returns its output. */
    private String next(int exitCode) {
        Terminal command = run(page.takeCommand());
        assertThat(command.exitCode()).as(command::output).isEqualTo(exitCode);
        return command.output();
    }

    private Terminal run(String line) {
        Terminal command = Terminal.run(line, root, "command-" + ++commands, archive);
        command.exitCode(WITHIN);
        return command;
    }

    /** Sends 20 transfers, and waits until those of all rounds have arrived. */
    private void transfer(int round) {
        for (int n = 1; n <= 20; n++) {
            String form = "account=a%d&to=a%d&cents=%d".formatted(n, 5 * n, n);
            HttpPost request = new HttpPost(url("/transfer"));
            request.setEntity(new StringEntity(form));
            assertThat(send(request)).isEqualTo("done");
        }
        Await.until(
                "the total is exact",
                WITHIN,
                () -> total().equals(TOTAL.formatted(20 * round)),
                this::total);
    }

    private String total() {
        return send(new HttpGet(url("/total")));
    }

    private static String send(HttpUriRequestBase request) {
        try {
            return new String(
                    ClientAccess.of(List.of()).http().send(request, WITHIN).body(), UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private URI url(String path) {
        return URI.create("http://127.0.0.1:" + (base + 1) + path);
    }
}
