package io.ringfence.multijvm.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.ClusterExtension;
import io.ringfence.multijvm.harness.ClusterPlan;
import io.ringfence.multijvm.harness.Login;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.NodeProcess;
import io.ringfence.multijvm.harness.TestCluster;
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

    @RegisterExtension
    static final ClusterExtension CLUSTER =
            new ClusterExtension(ClusterPlan.one("given-database").patient());

    @Test
    @DisplayName("a node with --jdbc-url keeps its journal there, and the tools use it too")
    void aNodeUsesTheDatabaseItIsGiven(TestCluster cluster) {
        Node node = cluster.node("r1");
        node.client().put("where", "in the database").done();
        cluster.kill("r1");
        assertThat(node.database().alive()).isNotEmpty();

        Path elsewhere = cluster.directory().resolve("elsewhere");
        List<String> words = new ArrayList<>(cluster.arguments(node));
        words.set(words.indexOf("--data-dir") + 1, elsewhere.toString());
        words.addAll(Login.to(node).options());
        node.start(words);
        cluster.awaitConverged(TestCluster.FORMING);
        assertThat(node.client().get("where").done().text()).isEqualTo("in the database");
        assertThat(elsewhere.resolve("postgres")).doesNotExist();
        node.client().put("where", "in a given database").done();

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
        List<String> words = new ArrayList<>(List.of("found-anew", "--yes", "--replica", "r1"));
        words.addAll(List.of("--data-dir", directory.toString()));
        words.addAll(Login.to(cluster.node("r1")).options());
        NodeProcess process = NodeProcess.start(words, cluster.directory(), "found-anew");
        assertThat(process.exitCode(COMMAND)).as(process.lastLines(20)).isZero();
        assertThat(process.output()).anyMatch(line -> line.startsWith("Replica r1 is now"));
        assertThat(cluster.node("r1").database().alive()).isNotEmpty();
    }
}
