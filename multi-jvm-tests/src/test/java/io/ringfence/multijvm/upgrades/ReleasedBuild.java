package io.ringfence.multijvm.upgrades;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.NodeProcess;
import io.ringfence.multijvm.harness.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Ringfence as it was released, built from its commit by {@link ReleaseBuilder}.
 *
 * @param root of the checkout
 */
public record ReleasedBuild(Path root) {
    /** Skips the test where there is no history to build it from. */
    public static ReleasedBuild get() throws IOException {
        Optional<Path> built = ReleaseBuilder.build();
        assumeTrue(
                built.isPresent(),
                "not in this checkout's history: the released commit "
                        + ReleaseBuilder.LAST_RELEASE
                        + ", whose nodes this test needs. A whole clone has it.");
        return new ReleasedBuild(built.orElseThrow());
    }

    void start(TestCluster cluster, Node node) {
        node.start(cluster.arguments(node), jvm());
    }

    /** What its nodes are started from. */
    public Path jar() {
        return root.resolve("node/target/ringfence.jar");
    }

    /** The module that services have on their class path. */
    Path protocol() {
        return root.resolve("api/target");
    }

    /** Options of a JVM that runs its jar, and not today's. */
    List<String> jvm() {
        List<String> options = new ArrayList<>(NodeProcess.optionsOf(jar()));
        options.add(NodeProcess.databaseTemplate());
        options.addAll(List.of("-jar", jar().toString()));
        return options;
    }
}
