package io.ringfence.multijvm.deployment;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ringfence.multijvm.harness.Await;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.NodeProcess;
import io.ringfence.multijvm.harness.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Starts a node as {@code docker --user} and OpenShift do. Switching users needs root. */
@Tag("release")
class NamelessUserIT {
    private static final String ID = "54321";
    private static final Duration STOP = Duration.ofSeconds(40);

    @TempDir Path directory;

    @Test
    @DisplayName("a node runs as a user whose id has no name")
    void aNodeRunsAsAUserWithoutAName() throws IOException, InterruptedException {
        assumeTrue(System.getProperty("user.name").equals("root"), "not root");
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxrwxrwx"));
        Path jar = Files.copy(NodeProcess.jar(), directory.resolve("ringfence.jar"));
        Node node = new Node("r1", directory);
        List<String> words = new ArrayList<>(List.of("setpriv", "--reuid=" + ID, "--regid=" + ID));
        words.addAll(List.of("--clear-groups", System.getProperty("java.home") + "/bin/java"));
        words.addAll(List.of("-Xmx256m", "-Duser.dir=" + directory, "-jar", jar.toString()));
        words.addAll(List.of("node", "--replica", "r1", "--voters", "r1"));
        words.addAll(List.of("--port", "" + node.port(), "--seeds", node.address()));
        words.addAll(List.of("--http-port", "" + node.httpPort()));
        words.addAll(List.of("--data-dir", node.dataDirectory().toString()));
        Path log = directory.resolve("node.log");
        Process process =
                new ProcessBuilder(words)
                        .directory(directory.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile())
                        .start();
        try {
            Await.until(
                    "it takes a write",
                    TestCluster.FORMING,
                    () -> !process.isAlive() || node.client().put("k", "v").isDone(),
                    () -> read(log));
            if (!process.isAlive()) throw new AssertionError("it ended:\n" + read(log));
        } finally {
            process.destroy();
            if (!process.waitFor(STOP.toSeconds(), TimeUnit.SECONDS)) process.destroyForcibly();
            node.database().end();
        }
    }

    private static String read(Path log) {
        try {
            return Files.readString(log);
        } catch (IOException e) {
            return e.toString();
        }
    }
}
