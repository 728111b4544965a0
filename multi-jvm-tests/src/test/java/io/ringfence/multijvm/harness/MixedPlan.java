package io.ringfence.multijvm.harness;

import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Stream;

/**
 * One cluster for the tests that need TLS, wrong clocks, or Cluster Sharding beside the replicas.
 * It has all three, because the start of a cluster costs more than these tests do.
 */
public final class MixedPlan {
    public static final TlsPlan TLS = TlsPlan.make("mixed");

    /** The clock of r2 is 20 minutes behind, and that of r3 is 50 minutes behind. */
    public static final ClusterPlan PLAN =
            withSharding(TLS.plan())
                    .withClocks(
                            Map.of("r2", Duration.ofMinutes(-20), "r3", Duration.ofMinutes(-50)));

    private MixedPlan() {}

    /** Adds the sharded entity {@link io.ringfence.sample.Counting} to each node. */
    public static ClusterPlan withSharding(ClusterPlan plan) {
        Path tests = Path.of("target", "test-classes").toAbsolutePath();
        return plan.withConfig("counting.conf")
                .withJvm(
                        NodeProcess.databaseTemplate(),
                        "-cp",
                        String.join(
                                File.pathSeparator,
                                NodeProcess.jar().toString(),
                                tests.toString(),
                                sharding()),
                        "io.ringfence.app.Main");
    }

    /** The Cluster Sharding jar, which the application supplies. */
    private static String sharding() {
        return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(jar -> jar.contains("akka-cluster-sharding_"))
                .findFirst()
                .orElseThrow();
    }
}
