package io.ringfence.multijvm.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.Await;
import io.ringfence.multijvm.harness.ClientAccess;
import io.ringfence.multijvm.harness.NodeClient;
import io.ringfence.multijvm.harness.NodeProcess;
import io.ringfence.multijvm.harness.Ports;
import io.ringfence.multijvm.harness.ProcessSet;
import io.ringfence.multijvm.harness.SharedClasses;
import io.ringfence.multijvm.harness.Terminal;
import io.ringfence.multijvm.harness.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** {@code ./ringfence} with each installed JDK. */
class LauncherIT {
    /** How long a command with a {@code --timeout} of 100 ms waits for a response. */
    private static final Duration ANSWER = Duration.ofMillis(5_100);

    private static final List<String> BUILT =
            List.of("ringfence.jar", "ringfence.jsa", "ringfence-commands.jsa");

    /** Like a clone that was built. */
    @TempDir Path clone;

    private final int port = Ports.freeInARow(2);

    @BeforeEach
    void install() throws IOException {
        Path target = Files.createDirectories(clone.resolve("node/target"));
        SharedClasses.options();
        for (String name : BUILT) {
            Files.createSymbolicLink(target.resolve(name), NodeProcess.jar().resolveSibling(name));
        }
        Files.copy(Path.of("../ringfence"), clone.resolve("ringfence"));
    }

    @AfterEach
    void endAll() throws IOException {
        ProcessSet.below(clone.toAbsolutePath()).end();
        for (String name : BUILT) Files.delete(clone.resolve("node/target").resolve(name));
    }

    private Terminal run(Jdk jdk, String name, String arguments) {
        Map<String, String> java = Map.of("JAVA_HOME", jdk.home().toString());
        return Terminal.run("bash ./ringfence " + arguments, java, clone, name);
    }

    @Test
    @DisplayName(
            "a node starts and is backed up, a watch keeps running, and the JVM prints no warning")
    void aNodeAndItsCommandsWork() {
        verify(Jdk.own());
    }

    @ParameterizedTest(allowZeroInvocations = true)
    @MethodSource("otherJdks")
    @Tag("release")
    void theyWorkWithEveryOtherJdk(Jdk jdk) {
        verify(jdk);
    }

    private static List<Jdk> otherJdks() {
        return Jdk.all().stream().filter(jdk -> !jdk.equals(Jdk.own())).toList();
    }

    private void verify(Jdk jdk) {
        String at = "127.0.0.1:" + port;
        String own = " --replica r1 --voters r1 --seeds " + at + " --port " + port;
        String data = " --http-port " + (port + 1) + " --data-dir " + clone.resolve("data");
        String url = " --timeout 100ms --url http://127.0.0.1:" + (port + 1);
        Terminal node = run(jdk, "node", "node" + own + data);
        NodeClient client = NodeClient.at(port + 1, ClientAccess.of(List.of()));
        Await.until(
                "a node with " + jdk + " takes a write",
                TestCluster.FORMING,
                () -> client.within(Duration.ofSeconds(30)).put("k", "v").isDone(),
                node::output);

        Terminal watch = run(jdk, "watch", "watch --from 1" + url);
        assertThat(watch.nextLine()).endsWith("k  v");
        Terminal backup = run(jdk, "backup", "backup saved" + url.replace("100ms", "30s"));
        Await.holds(ANSWER.plusSeconds(1), () -> false);
        client.within(Duration.ofSeconds(30)).put("k", "w").done();
        assertThat(watch.nextLine()).endsWith("k  w");
        Terminal put = putInTheCLocale(jdk, url.replace("100ms", "30s"));
        assertThat(put.exitCode()).as(put.output()).isZero();
        assertThat(watch.nextLine()).endsWith("\u00e9  v");
        watch.end();
        assertThat(backup.exitCode()).as(backup.output()).isZero();
        // The JDK of the tests has made the archive. Later JDKs leave a part of picocli out of it.
        if (jdk.equals(Jdk.own()) && jdk.version() == 17) {
            assertGetUsesOnlyTheArchive(url.replace("100ms", "30s"));
        }
        node.end();
        assertThat(watch.output()).doesNotContain("retrying");
        assertThat(node.output() + watch.output() + backup.output())
                .doesNotContainIgnoringCase("warning");
    }

    /** The key is not ASCII. The shell makes its bytes, whatever this JVM's locale is. */
    private Terminal putInTheCLocale(Jdk jdk, String url) {
        Map<String, String> variables = Map.of("JAVA_HOME", jdk.home().toString(), "LC_ALL", "C");
        String line = "bash ./ringfence put $(printf '\\303\\251') v" + url;
        return Terminal.run(line, variables, clone, "put");
    }

    private void assertGetUsesOnlyTheArchive(String url) {
        Map<String, String> variables =
                Map.of("JAVA_HOME", Jdk.own().home().toString(), "JAVA_OPTS", "-Xlog:class+load");
        Terminal get = Terminal.run("bash ./ringfence get k" + url, variables, clone, "get");
        assertThat(get.exitCode()).isZero();
        assertThat(get.output().lines().toList())
                .anyMatch(line -> line.endsWith("picocli.CommandLine source: shared objects file"))
                .noneMatch(line -> line.contains("source: file:"));
    }
}
