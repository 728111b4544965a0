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
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A single-node group, beside which misconfigured nodes try to start. */
class StartupIT {
    private static final Duration END = TestCluster.FORMING;

    @RegisterExtension
    static final ClusterExtension CLUSTER =
            new ClusterExtension(ClusterPlan.one("startup").patient());

    private static int started;

    /** {@code CommandLineTest} covers more options, without a JVM for each. */
    @ParameterizedTest(name = "{0} {1}")
    @CsvSource({
        "--colour, blue, --colour",
        "--port, many, many",
        "--voters, 'r2,r3', r1",
        "--replica, '', replica"
    })
    @DisplayName("an invalid option is reported in one line, and nothing starts")
    void anInvalidOptionIsNamed(String option, String value, String named, TestCluster cluster) {
        List<String> words = words(cluster, elsewhere(cluster));
        int known = words.indexOf(option);
        if (known >= 0) words.subList(known, known + 2).clear();
        words.add(option);
        words.addAll(List.of(value.split(" ")));
        assertThat(complaint(cluster, words)).contains(named);
    }

    @Test
    @DisplayName("a port that stays in use is named in one line")
    void aPortInUseIsNamed(TestCluster cluster) throws IOException {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String port = Integer.toString(taken.getLocalPort());
            for (String option : List.of("--http-port", "--port")) {
                List<String> words = words(cluster, elsewhere(cluster));
                words.set(words.indexOf(option) + 1, port);
                assertThat(complaint(cluster, words)).contains(port, "in use");
            }
        }
    }

    @Test
    @DisplayName("a port that is in use for a moment is waited for")
    void aPortThatIsInUseForAMomentIsWaitedFor(TestCluster cluster) throws IOException {
        List<String> words = words(cluster, elsewhere(cluster));
        words.set(words.indexOf("--replica") + 1, "r1");
        NodeProcess process;
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String port = Integer.toString(taken.getLocalPort());
            words.set(words.indexOf("--port") + 1, port);
            words.set(words.indexOf("--seeds") + 1, "127.0.0.1:" + port);
            process = start(cluster, words);
            Await.until(
                    "it waits for the port",
                    END,
                    () -> mentions(process, "cannot listen at 127.0.0.1:" + port).size() == 1);
        }
        try {
            Await.until("it serves", END, () -> !mentions(process, ": serving").isEmpty());
        } finally {
            process.kill();
        }
    }

    @Test
    @DisplayName("a name that has no address yet is waited for")
    void aNameWithoutAnAddressIsWaitedFor(TestCluster cluster) throws IOException {
        Path hosts = cluster.directory().resolve("late.hosts");
        Files.writeString(hosts, "127.0.0.1 localhost\n");
        List<String> words = words(cluster, cluster.directory().resolve("late"));
        words.set(words.indexOf("--host") + 1, "late.test");
        String port = words.get(words.indexOf("--port") + 1);
        words.set(words.indexOf("--seeds") + 1, "late.test:" + port);
        List<String> jvm = new ArrayList<>(SharedClasses.options());
        jvm.add("-Djdk.net.hosts.file=" + hosts.toAbsolutePath());
        NodeProcess process = NodeProcess.start(jvm, words, cluster.directory(), "late");
        try {
            Await.until(
                    "it waits for the name",
                    END,
                    () -> mentions(process, "cannot listen at late.test:" + port).size() == 1);
            Files.writeString(hosts, "127.0.0.1 localhost\n127.0.0.1 late.test\n");
            Await.until("it serves", END, () -> !mentions(process, ": serving").isEmpty());
        } finally {
            process.kill();
        }
    }

    @Test
    @DisplayName("F18 a second process on a data directory learns its owner, which keeps running")
    void aSecondProcessOnOneDirectoryIsRejected(TestCluster cluster) {
        Node node = cluster.node("r1");
        List<String> words = words(cluster, node.dataDirectory());
        assertThat(complaint(cluster, words))
                .contains(node.dataDirectory().toString(), Long.toString(node.process().pid()));
        cluster.pause("r1");
        assertThat(complaint(cluster, words)).contains(node.dataDirectory().toString());
        cluster.resume("r1");
        node.client().put("still", "there").done();
    }

    @Test
    @DisplayName("a node with other snapshot positions cannot join, and both values are named")
    void aNodeWithOtherSettingsCannotJoin(TestCluster cluster) throws IOException {
        Path file = Files.createTempFile(cluster.directory(), "other", ".conf");
        Files.writeString(file, "ringfence.snapshots.tail-entries = 17");
        List<String> words = words(cluster, elsewhere(cluster));
        words.set(words.indexOf("--replica") + 1, "r2");
        words.set(words.indexOf("--voters") + 1, "r2");
        words.addAll(List.of("--config", file.toString()));
        NodeProcess process = start(cluster, words);
        try {
            assertThat(process.exitCode(END)).isNotZero();
            assertThat(process.output()).anyMatch(line -> line.contains("rejected this node"));
            assertThat(cluster.node("r1").process().output())
                    .anyMatch(line -> line.contains("tail-entries is '17' there and '10000' here"));
        } finally {
            process.kill();
        }
    }

    @Test
    @DisplayName("a node with other voters cannot join, and both lists are named")
    void aNodeWithOtherVotersCannotJoin(TestCluster cluster) {
        List<String> words = words(cluster, elsewhere(cluster));
        words.set(words.indexOf("--replica") + 1, "r3");
        words.set(words.indexOf("--voters") + 1, "r3,r2,r1");
        NodeProcess process = start(cluster, words);
        try {
            assertThat(process.exitCode(END)).isNotZero();
            assertThat(cluster.node("r1").process().output())
                    .anyMatch(line -> line.contains("voters is 'r1,r2,r3' there and 'r1' here"));
        } finally {
            process.kill();
        }
    }

    @Test
    @DisplayName("the data directory of another replica is refused with both named")
    void theDirectoryOfAnotherReplicaIsRejected(TestCluster cluster) {
        cluster.node("r1").client().put("mine", "r1's").done();
        assertThat(cluster.stop("r1")).isIn(0, 143);
        List<String> words = words(cluster, cluster.node("r1").dataDirectory());
        words.set(words.indexOf("--replica") + 1, "r2");
        words.set(words.indexOf("--voters") + 1, "r2");
        assertThat(complaint(cluster, words)).contains("r1", "r2", "data directory");
        cluster.settle();
        assertThat(cluster.node("r1").client().get("mine").done().text()).isEqualTo("r1's");
    }

    @Test
    @DisplayName("the data directory of another group is refused with both named")
    void theDirectoryOfAnotherGroupIsRejected(TestCluster cluster) throws IOException {
        Path identity = Path.of("replica.properties");
        Path directory = Files.createDirectories(elsewhere(cluster));
        String ours = Files.readString(cluster.node("r1").dataDirectory().resolve(identity));
        String theirs = ours.replace("group=registry", "group=ledger");
        assertThat(theirs).isNotEqualTo(ours);
        Files.writeString(directory.resolve(identity), theirs);
        assertThat(complaint(cluster, words(cluster, directory)))
                .contains("'ledger'", "'registry'", directory.toString());
    }

    @Test
    @DisplayName("a database that cannot be reached is named with the reason, and tried again")
    void anUnreachableDatabaseIsNamedAndTriedAgain(TestCluster cluster) {
        String url = "jdbc:postgresql://127.0.0.1:" + Ports.free() + "/nowhere";
        List<String> words = words(cluster, elsewhere(cluster));
        words.addAll(List.of("--jdbc-url", url, "--jdbc-user", "u", "--jdbc-password", "secret"));
        NodeProcess process = start(cluster, words);
        try {
            Await.until("it has tried twice", END, () -> mentions(process, url).size() >= 2);
            assertThat(process.isAlive()).isTrue();
            assertThat(mentions(process, url)).allMatch(line -> line.contains("refused"));
            assertThat(process.output()).noneMatch(line -> line.contains("secret"));
            assertThat(process.output()).noneMatch(line -> line.startsWith("\tat "));
        } finally {
            process.kill();
        }
    }

    /** As on a busy machine, where a start may exceed the timeout. */
    @Test
    @DisplayName(
            "a node that does not find its cluster in time keeps trying, with the same database")
    void aNodeThatFindsNoClusterKeepsTrying(TestCluster cluster) throws IOException {
        Path file = Files.createTempFile(cluster.directory(), "hasty", ".conf");
        Files.writeString(file, "akka.cluster.shutdown-after-unsuccessful-join-seed-nodes = 1 ms");
        List<String> words = words(cluster, elsewhere(cluster));
        words.set(words.indexOf("--seeds") + 1, "127.0.0.1:" + Ports.free());
        words.addAll(List.of("--config", file.toString()));
        NodeProcess process = start(cluster, words);
        try {
            // The database allows 20 connections, and each attempt opens two.
            Await.until(
                    "it has tried 15 times",
                    END.multipliedBy(2),
                    () -> count(process, "joining the cluster again") >= 15 || !process.isAlive());
            assertThat(process.isAlive()).isTrue();
            assertThat(count(process, "too many clients")).isZero();
        } finally {
            process.kill();
        }
    }

    private static long count(NodeProcess process, String words) {
        return process.output().stream().filter(line -> line.contains(words)).count();
    }

    private static List<String> mentions(NodeProcess process, String url) {
        List<String> lines = new ArrayList<>(process.output());
        lines.addAll(process.errorOutput());
        return lines.stream().filter(line -> line.contains(url)).toList();
    }

    /** Starts a node that must fail, and returns its one-line error. */
    private static String complaint(TestCluster cluster, List<String> words) {
        NodeProcess process = start(cluster, words);
        try {
            assertThat(process.exitCode(END)).isNotZero();
            List<String> lines = process.errorOutput().stream().filter(l -> !isHint(l)).toList();
            assertThat(lines).as("complaints").hasSize(1);
            assertThat(lines.get(0)).startsWith("ringfence: ").doesNotContain("Exception");
            return lines.get(0);
        } finally {
            process.kill();
        }
    }

    /** Whether the line is the pointer to the help that follows a usage error. */
    private static boolean isHint(String line) {
        return line.equals("See ringfence node --help");
    }

    private static synchronized NodeProcess start(TestCluster cluster, List<String> words) {
        return NodeProcess.start(words, cluster.directory(), "other-" + started++);
    }

    private static synchronized Path elsewhere(TestCluster cluster) {
        return cluster.directory().resolve("other-" + started);
    }

    /** The arguments for a node with the same replica id in that directory, on other ports. */
    private static List<String> words(TestCluster cluster, Path dataDirectory) {
        Node node = cluster.node("r1");
        List<String> words = new ArrayList<>(cluster.arguments(node));
        words.set(words.indexOf("--data-dir") + 1, dataDirectory.toString());
        words.set(words.indexOf("--port") + 1, Integer.toString(Ports.free()));
        words.set(words.indexOf("--http-port") + 1, Integer.toString(Ports.free()));
        return words;
    }
}
