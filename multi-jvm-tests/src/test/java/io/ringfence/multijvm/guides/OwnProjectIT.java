package io.ringfence.multijvm.guides;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.app.command.Console;
import io.ringfence.app.command.RingfenceCommand;
import io.ringfence.http.Chromium;
import io.ringfence.multijvm.harness.Await;
import io.ringfence.multijvm.harness.ClientAccess;
import io.ringfence.multijvm.harness.ClusterPlan;
import io.ringfence.multijvm.harness.NodeClient;
import io.ringfence.multijvm.harness.NodeProcess;
import io.ringfence.multijvm.harness.Ports;
import io.ringfence.multijvm.harness.ProcessSet;
import io.ringfence.multijvm.harness.SharedClasses;
import io.ringfence.multijvm.harness.Terminal;
import io.ringfence.multijvm.harness.TestCluster;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * An external project embeds two groups, and its operators get the same tools as for our node. If
 * Chromium is installed, screenshots of the status page are saved in {@code target/status-page}.
 */
class OwnProjectIT {
    private static final Path SOURCES = Path.of("src", "test", "project");
    private static final Path PICTURES = Path.of("target", "status-page").toAbsolutePath();
    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    private static final String PATIENT = "-D" + String.join(" -D", ClusterPlan.patientSettings());

    @TempDir Path root;

    private final Map<String, Integer> ports = new TreeMap<>();
    private final Map<String, Integer> operators = new TreeMap<>();
    private final Map<String, Terminal> nodes = new TreeMap<>();
    private Chromium browser;

    @AfterEach
    void end() throws IOException {
        nodes.values().forEach(Terminal::kill);
        ProcessSet.below(root.toAbsolutePath()).end();
        if (browser != null) browser.close();
    }

    private void build() throws IOException {
        TutorialProject project = new TutorialProject(root);
        project.copy(SOURCES);
        project.build("mvn -q compile dependency:copy-dependencies -DincludeScope=runtime");
    }

    private void start(String replica) {
        String command =
                "java %s -cp 'target/classes:target/dependency/*' workshop.Main %s %s 127.0.0.1:%d"
                        + " %d";
        StringBuilder line = new StringBuilder();
        line.append(
                command.formatted(
                        PATIENT, replica, replica, ports.get(replica), operators.get(replica)));
        for (int port : ports.values()) line.append(" 127.0.0.1:").append(port);
        nodes.put(replica, Terminal.run(line.toString(), root, replica));
    }

    /** Runs a command in this JVM for a group against a replica's node, and returns the output. */
    private String ringfence(String replica, String group, String... words) {
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        assertThat(execute(output, replica, group, words))
                .as(() -> output.toString(UTF_8) + nodes.get(replica).output())
                .isZero();
        return output.toString(UTF_8);
    }

    private int execute(
            ByteArrayOutputStream output, String replica, String group, String... words) {
        String url = "http://127.0.0.1:" + operators.get(replica) + "/groups/" + group;
        PrintStream out = new PrintStream(output, true, UTF_8);
        String[] arguments =
                Stream.concat(Stream.of(words), Stream.of("--timeout", "30s", "--url", url))
                        .toArray(String[]::new);
        return RingfenceCommand.execute(new Console(out, out), Map.of(), arguments);
    }

    private void awaitHealthy(String replica, String group) {
        NodeClient client = NodeClient.at(operators.get(replica), ClientAccess.of(List.of()));
        String ready = "/groups/" + group + "/health/ready";
        Await.until(
                group + " serves at " + replica,
                TIMEOUT,
                () -> client.raw("GET", ready, new byte[0]).isDone(),
                () -> nodes.get(replica).output());
    }

    /** Waits until a node knows the leader of a group. After a start the nodes move the leaders. */
    private String awaitLeader(String replica, String group) {
        List<String> leaders = new ArrayList<>();
        Await.until(
                replica + " knows the leader of " + group,
                TIMEOUT,
                () -> leaders.addAll(leaders(replica, group)),
                () -> ringfence(replica, group, "status"));
        return leaders.get(0);
    }

    private List<String> leaders(String replica, String group) {
        return ringfence(replica, group, "status")
                .lines()
                .filter(line -> line.contains(" leader "))
                .map(line -> line.substring(0, line.indexOf(' ')))
                .filter(nodes::containsKey)
                .toList();
    }

    /** Checks the status page of a group, and saves a screenshot. */
    private void look(String replica, String group, String shown, String picture) throws Exception {
        Optional<Path> program = Chromium.executable();
        if (program.isEmpty()) return;
        if (browser == null) browser = Chromium.start(program.get());
        browser.setViewport(1_100, 1_400, "light");
        browser.open("http://127.0.0.1:" + operators.get(replica) + "/groups/" + group + "/");
        browser.await("document.body?.innerText.includes('" + shown + "')");
        Files.createDirectories(PICTURES);
        Files.write(PICTURES.resolve(picture + ".png"), browser.screenshot());
    }

    @Test
    @DisplayName("an external project has pages, commands, backups and metrics for two groups")
    void anExternalProjectGetsAllOperatorTools() throws Exception {
        build();
        for (String replica : List.of("r1", "r2", "r3")) {
            ports.put(replica, Ports.free());
            operators.put(replica, Ports.free());
        }
        ports.keySet().forEach(this::start);
        for (String replica : ports.keySet()) {
            awaitHealthy(replica, "orders");
            awaitHealthy(replica, "tools");
        }
        // A node is not ready while a leader moves, and the command does not wait for that.
        ByteArrayOutputStream health = new ByteArrayOutputStream();
        Await.until(
                "the command finds r1 healthy",
                TestCluster.FAILOVER,
                () -> execute(health, "r1", "orders", "health") == 0,
                () -> health.toString(UTF_8));
        assertThat(ringfence("r1", "tools", "put", "saw", "sharp")).contains("stored saw");
        assertThat(ringfence("r2", "tools", "get", "saw")).contains("sharp");
        String backup = root.resolve("orders.backup").toString();
        assertThat(ringfence("r3", "orders", "backup", backup)).contains("group orders");
        assertThat(ringfence("r1", "tools", "transfer", "--to", "r2")).contains("r2 leads");
        look("r1", "tools", "Healthy: 3 of 3 replicas", "healthy");

        String lost = awaitLeader("r1", "orders");
        String other = lost.equals("r3") ? "r2" : "r3";
        nodes.get(lost).kill();
        look(other, "orders", "replicas", "failover");
        awaitHealthy(other, "orders");
        awaitHealthy(other, "tools");
        assertThat(ringfence(other, "tools", "get", "saw")).contains("sharp");
        look(other, "orders", "Degraded: 2 of 3 replicas", "degraded");

        start(lost);
        awaitHealthy(lost, "orders");
        nodes.values().forEach(Terminal::end);
        String restore =
                "java %s -jar %s restore orders.backup --group orders --replica r1 --data-dir again"
                        .formatted(String.join(" ", SharedClasses.options()), NodeProcess.jar());
        Terminal restored = Terminal.run(restore, root, "restore");
        assertThat(restored.exitCode()).as(restored::output).isZero();
    }
}
