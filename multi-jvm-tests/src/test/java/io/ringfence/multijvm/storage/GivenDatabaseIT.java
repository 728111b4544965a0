package io.ringfence.multijvm.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.ClusterExtension;
import io.ringfence.multijvm.harness.ClusterPlan;
import io.ringfence.multijvm.harness.Login;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.NodeProcess;
import io.ringfence.multijvm.harness.SharedClasses;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.multijvm.harness.load.WriteLoad;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The external database here is one that a killed node left running. */
class GivenDatabaseIT {
    private static final Duration COMMAND = TestCluster.FORMING;

    /**
     * For a second process: a short wait for the lock, and a login that a busy machine may delay.
     */
    private static final List<String> SECOND =
            List.of(
                    "-Dringfence.session-lock.wait=1s",
                    "-Dringfence.session-lock.properties.loginTimeout=60");

    @RegisterExtension
    static final ClusterExtension CLUSTER =
            new ClusterExtension(ClusterPlan.one("given-database").patient());

    @Test
    @DisplayName(
            "F18 a node with --jdbc-url keeps its journal there; a second process of the same"
                    + " replica exits and names the owner; the tools use the database too")
    void aNodeUsesTheDatabaseItIsGiven(TestCluster cluster) {
        Node node = cluster.node("r1");
        node.client().put("where", "in the database").done();
        cluster.kill("r1");
        assertThat(node.database().alive()).isNotEmpty();

        Path elsewhere = cluster.directory().resolve("elsewhere");
        GivenDatabase.start(cluster, node, Login.to(node), elsewhere);
        cluster.awaitConverged(TestCluster.FORMING);
        assertThat(node.client().get("where").done().text()).isEqualTo("in the database");
        assertThat(elsewhere.resolve("postgres")).doesNotExist();
        node.client().put("where", "in a given database").done();
        assertSecondProcessesExit(cluster, node);

        cluster.stop("r1");
        assertThat(node.database().alive()).as("it is not this node's to stop").isNotEmpty();
        assertInspected(cluster);
        assertFoundedAnew(cluster, elsewhere);
        cluster.settle();
        assertThat(node.client().get("where").done().text()).isEqualTo("in a given database");
    }

    private static void assertInspected(TestCluster cluster) {
        List<String> words = new ArrayList<>(List.of("journal", "inspect"));
        words.addAll(Login.to(cluster.node("r1")).options());
        NodeProcess process = NodeProcess.start(words, cluster.directory(), "inspect");
        assertThat(process.exitCode(COMMAND)).as(process.lastLines(30)).isZero();
        assertThat(String.join("\n", process.output()))
                .contains("ringfence|registry|r1", "last=")
                .doesNotContain("DAMAGE");
        words.add("--json");
        process = NodeProcess.start(words, cluster.directory(), "inspect-json");
        assertThat(process.exitCode(COMMAND)).as(process.lastLines(30)).isZero();
        assertThat(process.output())
                .singleElement()
                .asString()
                .startsWith("{\"persistenceId\":\"ringfence|registry|r1\",")
                .contains("\"damage\":[]");
    }

    /** Asserts that the new group has this replica as its only voter. */
    private static void assertFoundedAnew(TestCluster cluster, Path directory) {
        NodeProcess process = foundAnew(cluster, directory, "found-anew");
        assertThat(process.exitCode(COMMAND)).as(process.lastLines(20)).isZero();
        assertThat(process.output()).anyMatch(line -> line.startsWith("Replica r1 is now"));
        assertThat(cluster.node("r1").database().alive()).isNotEmpty();
    }

    private static NodeProcess foundAnew(TestCluster cluster, Path directory, String name) {
        List<String> words = new ArrayList<>(List.of("recover-group", "--yes", "--replica", "r1"));
        words.addAll(List.of("--data-dir", directory.toString()));
        words.addAll(Login.to(cluster.node("r1")).options());
        List<String> jvm = new ArrayList<>(SharedClasses.options());
        jvm.addAll(SECOND);
        return NodeProcess.start(jvm, words, cluster.directory(), name);
    }

    /** A second node starts with its own data directory, and a tool that writes as a node would. */
    private static void assertSecondProcessesExit(TestCluster cluster, Node first) {
        Login login = Login.to(first);
        Node second = new Node("r1", cluster.directory().resolve("second"));
        try (WriteLoad load = WriteLoad.start(cluster, "refused", 1, 20)) {
            GivenDatabase.start(
                    cluster, second, login, second.dataDirectory(), SECOND.toArray(String[]::new));
            NodeProcess tool = foundAnew(cluster, first.dataDirectory(), "tool");
            for (NodeProcess refused : List.of(second.process(), tool)) {
                assertThat(refused.exitCode(COMMAND)).isEqualTo(1);
                // The tool logs there, too.
                assertThat(refused.errorOutput())
                        .filteredOn(line -> line.startsWith("ringfence: "))
                        .singleElement()
                        .asString()
                        .startsWith("ringfence: replica 'r1' of group 'registry'")
                        .contains(login.url(), "process " + first.process().pid(), "at 127.0.0.1")
                        .contains("connected since", "SELECT pg_terminate_backend(")
                        .doesNotContain(login.password());
            }
            load.awaitMore(10, TestCluster.FAILOVER);
            load.stop().verify(cluster);
        }
    }
}
