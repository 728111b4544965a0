package io.ringfence.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.TestJvm;
import io.ringfence.TestPorts;
import io.ringfence.machines.CounterReply;
import io.ringfence.persistence.EmbeddedPostgres;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("ci")
class ShutdownHookTest {
    @TempDir Path root;

    /** All shutdown hooks of a process run at the same time, the host's beside its container's. */
    @Test
    void aContainerCompletesItsRequestsAndThenClosesTheHost() throws Exception {
        Process program = start(ContainerProgram.class, "ringfence.shutdown-hook = off");
        try (BufferedReader output = program.inputReader()) {
            readTo("serves", output);
            // Process.destroy() would close its output.
            program.toHandle().destroy();
            assertThat(readTo("closed", output))
                    .anyMatch(line -> line.contains(new CounterReply.Value(2).toString()));
        } finally {
            program.destroyForcibly().onExit().join();
            EmbeddedPostgres.stopLeftover(root.resolve("r1"));
        }
    }

    /** Akka exits on the thread of the error, without which the actor system cannot terminate. */
    @Test
    void aFatalErrorStopsTheDatabaseBeforeTheProcessExits() throws Exception {
        String oneThread = "akka.actor.default-dispatcher.fork-join-executor.parallelism-max = 1";
        Process program = start(FatalErrorProgram.class, oneThread);
        try (BufferedReader output = program.inputReader()) {
            assertThat(output.lines().toList())
                    .anyMatch(line -> line.contains("in an actor of the application"));
            assertThat(program.waitFor()).isNotZero();
            assertThat(EmbeddedPostgres.stopLeftover(root.resolve("r1"))).isEmpty();
        } finally {
            program.destroyForcibly().onExit().join();
            EmbeddedPostgres.stopLeftover(root.resolve("r1"));
        }
    }

    private Process start(Class<?> program, String settings) throws IOException {
        int port = TestPorts.free();
        String all =
                """
                ringfence.replica = r1
                akka.remote.artery.canonical { hostname = 127.0.0.1, port = %d }
                akka.cluster.seed-nodes = ["akka://ringfence@127.0.0.1:%d"]
                %s
                """
                        .formatted(port, port, settings);
        return TestJvm.of("-XX:+UseSerialGC", program, root.resolve("r1").toString(), all).start();
    }

    private static List<String> readTo(String last, BufferedReader output) throws IOException {
        List<String> lines = new ArrayList<>();
        for (String line = output.readLine(); line != null; line = output.readLine()) {
            if (line.equals(last)) return lines;
            lines.add(line);
        }
        throw new AssertionError("the program ended early:\n" + String.join("\n", lines));
    }
}
