package io.ringfence.multijvm.deployment;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.APPEND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ringfence.multijvm.harness.Await;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.NodeProcess;
import io.ringfence.multijvm.harness.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A node of an ordinary user, whose home is a volume with an fsGroup. Switching users needs root.
 */
@Tag("release")
class VolumeIT {
    private static final int NOBODY = 65534;
    private static final int FS_GROUP = 54320;
    private static final Duration STOP = Duration.ofSeconds(60);

    @TempDir Path volume;

    private Node node;
    private Process process;

    @AfterEach
    void leaveNoProcess() {
        if (process == null) return;
        process.destroyForcibly().onExit().join();
        node.database().end();
    }

    @Test
    @DisplayName("a node starts after each mount, rotates postgres.log, and names a wrong owner")
    void aNodeLivesOnAVolume() throws IOException, InterruptedException {
        assumeTrue(System.getProperty("user.name").equals("root"), "not root");
        Files.copy(NodeProcess.jar(), volume.resolve("ringfence.jar"));
        node = new Node("r1", volume);
        Path postgres = node.dataDirectory().resolve("postgres");
        mountAndStart();
        awaitWrite();
        stop();

        mountAndStart();
        awaitWrite();
        assertThat(shell("find " + postgres + " ringfence/postgres-* ! -type l -perm -g+w"))
                .isEmpty();
        Path log = postgres.resolve("postgres.log");
        Files.write(log, new byte[3 << 20], APPEND);
        Await.until("the log is rotated", STOP, () -> log.toFile().length() < 1 << 20, this::said);
        stop();
        assertThat(postgres.resolve("postgres.log.1")).hasSize(2 << 20);
        assertThat(log).content().contains("database system is shut down").doesNotContain("\0");

        shell("chown -R 54321 " + postgres);
        mountAndStart();
        assertThat(process.waitFor(STOP.toSeconds(), TimeUnit.SECONDS)).isTrue();
        assertThat(process.exitValue()).isEqualTo(1);
        assertThat(said())
                .contains(postgres + " belongs to the user with the id 54321", "chown -R");
    }

    private void mountAndStart() throws IOException, InterruptedException {
        shell("chgrp -hR " + FS_GROUP + " . && chmod -R g+rwX .");
        shell("find . -type d -exec chmod g+s {} +");
        List<String> words = new ArrayList<>(List.of("setpriv", "--groups=" + FS_GROUP));
        words.addAll(List.of("--reuid=" + NOBODY, "--regid=" + NOBODY));
        words.addAll(List.of(System.getProperty("java.home") + "/bin/java", "-Xmx256m"));
        words.addAll(List.of("-XX:TieredStopAtLevel=1", "-jar", "ringfence.jar"));
        words.addAll(List.of("node", "--replica", "r1", "--voters", "r1"));
        words.addAll(List.of("--port", "" + node.port(), "--seeds", node.address()));
        words.addAll(List.of("--http-port", "" + node.httpPort()));
        words.addAll(List.of("--data-dir", node.dataDirectory().toString()));
        ProcessBuilder builder = new ProcessBuilder(words).directory(volume.toFile());
        builder.environment().put("XDG_CACHE_HOME", volume.toString());
        builder.redirectErrorStream(true).redirectOutput(volume.resolve("node.log").toFile());
        process = builder.start();
    }

    private void awaitWrite() {
        Await.until(
                "it takes a write",
                TestCluster.FORMING,
                () -> !process.isAlive() || node.client().put("k", "v").isDone(),
                this::said);
        assertThat(process.isAlive()).as(said()).isTrue();
    }

    private void stop() throws InterruptedException {
        process.destroy();
        assertThat(process.waitFor(STOP.toSeconds(), TimeUnit.SECONDS)).isTrue();
    }

    private String shell(String line) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder("sh", "-c", line).directory(volume.toFile());
        Process shell = builder.redirectErrorStream(true).start();
        String output = new String(shell.getInputStream().readAllBytes(), UTF_8);
        assertThat(shell.waitFor()).as(output).isZero();
        return output;
    }

    private String said() {
        try {
            return Files.readString(volume.resolve("node.log"));
        } catch (IOException e) {
            return e.toString();
        }
    }
}
