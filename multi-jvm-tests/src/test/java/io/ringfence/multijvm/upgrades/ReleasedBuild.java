package io.ringfence.multijvm.upgrades;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.NodeProcess;
import io.ringfence.multijvm.harness.ReplicaView;
import io.ringfence.multijvm.harness.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Ringfence as it was released, built from its commit by {@link ReleaseBuilder}.
 *
 * @param root of the checkout
 */
public record ReleasedBuild(Path root) {
    /** What an operator waits for another leader. */
    private static final Duration OPERATOR = Duration.ofSeconds(60);

    /** Skips the test where there is no history to build it from. */
    public static ReleasedBuild get() throws IOException {
        return of(ReleaseBuilder.LAST_RELEASE);
    }

    /** The same of another commit, which knows less than today's build. */
    public static ReleasedBuild of(String commit) throws IOException {
        Optional<Path> built = ReleaseBuilder.build(commit);
        assumeTrue(
                built.isPresent(),
                "not in this checkout's history: the released commit "
                        + commit
                        + ", whose nodes this story needs. A whole clone has it.");
        return new ReleasedBuild(built.orElseThrow());
    }

    void start(TestCluster cluster, Node node) {
        node.start(cluster.arguments(node), jvm());
    }

    /**
     * Has its leaders step down until today's node leads. Each leaves the cluster for it, and joins
     * it again as the youngest.
     */
    static ReplicaView leadAfterStepDowns(TestCluster cluster, String replica) {
        ReplicaView leader = cluster.awaitLeader(TestCluster.FAILOVER);
        while (!leader.replica().equals(replica)) {
            cluster.node(replica).client().within(OPERATOR).lead("step-down", "").done();
            cluster.awaitBack(leader.replica(), TestCluster.FORMING);
            leader = cluster.awaitLeaderAbove(leader.servingEpoch(), TestCluster.FAILOVER);
        }
        return leader;
    }

    /** What its nodes are started from. */
    public Path jar() {
        return root.resolve("node/target/ringfence.jar");
    }

    /** The module that services have on their class path. */
    Path protocol() {
        return root.resolve(Files.exists(root.resolve("api")) ? "api/target" : "protocol/target");
    }

    /** Options of a JVM that runs its jar, and not today's. */
    List<String> jvm() {
        List<String> options = new ArrayList<>(NodeProcess.optionsOf(jar()));
        // The releases before the last one may not know this setting.
        if (root.endsWith(ReleaseBuilder.LAST_RELEASE)) options.add(NodeProcess.databaseTemplate());
        options.addAll(List.of("-jar", jar().toString()));
        return options;
    }
}
