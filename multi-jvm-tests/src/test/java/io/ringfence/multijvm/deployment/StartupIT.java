package io.ringfence.multijvm.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.Await;
import io.ringfence.multijvm.harness.ClusterExtension;
import io.ringfence.multijvm.harness.ClusterPlan;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.NodeProcess;
import io.ringfence.multijvm.harness.Ports;
import io.ringfence.multijvm.harness.SharedClasses;
import io.ringfence.multijvm.harness.TestCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A single-node group, beside which misconfigured nodes try to start. */
class StartupIT {
    private static final Duration END = TestCluster.FORMING;

    @RegisterExtension
    static final ClusterExtension CLUSTER =
            new ClusterExtension(ClusterPlan.one("startup").patient());

    private static int started;

    private final List<NodeProcess> others = new ArrayList<>();

    @AfterEach
    void killOthers() {
        others.forEach(NodeProcess::kill);
    }

    /** {@code CommandLineTest} covers more options, without a JVM for each. */
    @Test
    @DisplayName("an invalid option is reported in one line, and nothing starts")
    void anInvalidOptionIsNamed(TestCluster cluster) {
        assertThat(complaint(start(cluster, "--replica", ""))).contains("replica");
    }

    @Test
    @DisplayName("a port that stays in use is named in one line")
    void aPortInUseIsNamed(TestCluster cluster) throws IOException {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String port = Integer.toString(taken.getLocalPort());
            List.of(start(cluster, "--http-port", port), start(cluster, "--port", port))
                    .forEach(node -> assertThat(complaint(node)).contains(port, "in use"));
        }
    }

    @Test
    @DisplayName("a name that has no address yet, and a port that is still in use, are waited for")
    void aNameAndAPortAreWaitedFor(TestCluster cluster) throws IOException {
        Path hosts = cluster.directory().resolve("late.hosts");
        Files.writeString(hosts, "127.0.0.1 localhost\n");
        List<String> jvm = new ArrayList<>(SharedClasses.options());
        jvm.add("-Djdk.net.hosts.file=" + hosts.toAbsolutePath());
        // A name that does not resolve yet may lead to any network.
        jvm.add("-Dringfence.trusted-network=on");
        String port = Integer.toString(Ports.free());
        NodeProcess process;
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String http = Integer.toString(taken.getLocalPort());
            String own = "--host late.test --port %1$s --seeds late.test:%1$s --http-port %2$s";
            process = start(cluster, jvm, own.formatted(port, http).split(" "));
            awaitLines(process, "cannot listen at late.test:" + port, 1);
            Files.writeString(hosts, "127.0.0.1 localhost\n127.0.0.1 late.test\n");
            awaitLines(process, "cannot listen at 127.0.0.1:" + http, 1);
        }
        awaitLines(process, ": serving", 1);
        assertThat(mentions(process, "cannot listen at")).hasSize(2);
    }

    @Test
    @DisplayName("F18 a second process on a data directory learns its owner, which keeps running")
    void aSecondProcessOnOneDirectoryIsRejected(TestCluster cluster) {
        Node node = cluster.node("r1");
        String directory = node.dataDirectory().toString();
        assertThat(complaint(start(cluster, "--data-dir", directory)))
                .contains(directory, Long.toString(node.process().pid()));
        cluster.pause("r1");
        assertThat(complaint(start(cluster, "--data-dir", directory))).contains(directory);
        cluster.resume("r1");
        node.client().put("still", "there").done();
    }

    @Test
    @DisplayName("a node with other settings and voters cannot join, and both values are named")
    void aNodeWithOtherSettingsCannotJoin(TestCluster cluster) throws IOException {
        String file = settings(cluster, "ringfence.snapshots.tail-entries = 17");
        NodeProcess process =
                start(cluster, "--replica", "r3", "--voters", "r3,r2,r1", "--config", file);
        assertThat(process.exitCode(END)).isNotZero();
        assertThat(process.output()).anyMatch(line -> line.contains("rejected this node"));
        assertThat(cluster.node("r1").process().output())
                .anyMatch(line -> line.contains("tail-entries is '17' there and '10000' here"))
                .anyMatch(line -> line.contains("voters is 'r1,r2,r3' there and 'r1' here"));
    }

    @Test
    @DisplayName("the data directory of another replica and group is rejected with both named")
    void theDirectoryOfAnotherReplicaIsRejected(TestCluster cluster) throws IOException {
        Path identity = Path.of("replica.properties");
        Path directory = Files.createDirectories(cluster.directory().resolve("ledger"));
        String ours = Files.readString(cluster.node("r1").dataDirectory().resolve(identity));
        String theirs =
                ours.replace("group=registry", "group=ledger").replace("replica=r1", "replica=r2");
        Files.writeString(directory.resolve(identity), theirs);
        assertThat(complaint(start(cluster, "--data-dir", directory.toString())))
                .contains("'r2' of group 'ledger'", "'r1' of group 'registry'")
                .contains("data directory", directory.toString());
        assertThat(directory.resolve(identity)).hasContent(theirs);
        assertThat(directory.resolve("postgres")).doesNotExist();
    }

    @Test
    @DisplayName("a database that cannot be reached is named with the reason, and tried again")
    void anUnreachableDatabaseIsNamedAndTriedAgain(TestCluster cluster) {
        String url = "jdbc:postgresql://127.0.0.1:" + Ports.free() + "/nowhere";
        NodeProcess process =
                start(cluster, "--jdbc-url", url, "--jdbc-user", "u", "--jdbc-password", "secret");
        awaitLines(process, url, 2);
        assertThat(process.isAlive()).isTrue();
        assertThat(mentions(process, url)).allMatch(line -> line.contains("refused"));
        assertThat(process.output()).noneMatch(line -> line.contains("secret"));
        assertThat(process.output()).noneMatch(line -> line.startsWith("\tat "));
    }

    /** As on a busy machine, where a start may exceed the timeout. */
    @Test
    @DisplayName(
            "a node that does not find its cluster in time keeps trying, with the same database")
    void aNodeThatFindsNoClusterKeepsTrying(TestCluster cluster) throws IOException {
        String file =
                settings(
                        cluster, "akka.cluster.shutdown-after-unsuccessful-join-seed-nodes = 1 ms");
        NodeProcess process =
                start(cluster, "--seeds", "127.0.0.1:" + Ports.free(), "--config", file);
        // The database allows 20 connections, and each attempt opens two.
        for (int attempts = 1; attempts <= 12; attempts++) {
            awaitLines(process, "joining the cluster again", attempts);
        }
        assertThat(process.isAlive()).isTrue();
        assertThat(mentions(process, "too many clients")).isEmpty();
    }

    private static String settings(TestCluster cluster, String text) throws IOException {
        Path file = Files.createTempFile(cluster.directory(), "other", ".conf");
        return Files.writeString(file, text).toString();
    }

    private static void awaitLines(NodeProcess process, String words, int count) {
        Await.until(
                count + " lines contain " + words,
                END,
                () -> mentions(process, words).size() >= count,
                () -> process.lastLines(20));
    }

    private static List<String> mentions(NodeProcess process, String words) {
        List<String> lines = new ArrayList<>(process.output());
        lines.addAll(process.errorOutput());
        return lines.stream().filter(line -> line.contains(words)).toList();
    }

    /** Waits for a node that must fail, and returns its one-line error. */
    private static String complaint(NodeProcess process) {
        assertThat(process.exitCode(END)).isNotZero();
        List<String> lines = process.errorOutput().stream().filter(l -> !isHint(l)).toList();
        assertThat(lines).as("complaints").hasSize(1);
        assertThat(lines.get(0)).startsWith("ringfence: ").doesNotContain("Exception");
        return lines.get(0);
    }

    /** Whether the line is the pointer to the help that follows a usage error. */
    private static boolean isHint(String line) {
        return line.equals("See ringfence node --help");
    }

    private NodeProcess start(TestCluster cluster, String... options) {
        return start(cluster, SharedClasses.options(), options);
    }

    /** Starts a node like r1, with ports and a directory of its own, and then these options. */
    private NodeProcess start(TestCluster cluster, List<String> jvm, String... options) {
        String name = "other-" + started++;
        List<String> words = new ArrayList<>(cluster.arguments(cluster.node("r1")));
        set(words, "--data-dir", cluster.directory().resolve(name).toString());
        set(words, "--port", Integer.toString(Ports.free()));
        set(words, "--http-port", Integer.toString(Ports.free()));
        for (int i = 0; i < options.length; i += 2) set(words, options[i], options[i + 1]);
        NodeProcess process = NodeProcess.start(jvm, words, cluster.directory(), name);
        others.add(process);
        return process;
    }

    private static void set(List<String> words, String option, String value) {
        if (words.contains(option)) words.set(words.indexOf(option) + 1, value);
        else words.addAll(List.of(option, value));
    }
}
