package io.ringfence.multijvm.harness;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Which cluster a story wants.
 *
 * @param name of its directory below {@code target/multi-jvm}
 * @param replicas that found the group, one node for each
 * @param later replicas that may join the group; the seeds name their nodes from the beginning
 * @param profile {@code default} or {@code fast}
 * @param options further ones of the command {@code node}, for every node
 * @param jvm options of every node's JVM, beside those that all have
 * @param network whether a {@link Network} stands between the nodes
 * @param clocks what is added to the wall clock of a replica's node; those not named are right
 */
public record ClusterPlan(
        String name,
        List<String> replicas,
        List<String> later,
        String profile,
        List<String> options,
        List<String> jvm,
        boolean network,
        Map<String, Duration> clocks) {
    /** Three nodes that detect a failure quickly. */
    public static ClusterPlan three(String name) {
        return founded(name, "r1", "r2", "r3");
    }

    /** One node, which is a group of its own. */
    public static ClusterPlan one(String name) {
        return founded(name, "r1");
    }

    private static ClusterPlan founded(String name, String... replicas) {
        List<String> none = List.of();
        return new ClusterPlan(name, List.of(replicas), none, "fast", none, none, false, Map.of());
    }

    public ClusterPlan withLater(String... others) {
        return new ClusterPlan(
                name, replicas, List.of(others), profile, options, jvm, network, clocks);
    }

    public ClusterPlan withProfile(String other) {
        return new ClusterPlan(name, replicas, later, other, options, jvm, network, clocks);
    }

    /**
     * @param resource a file of settings
     */
    public ClusterPlan withConfig(String resource) {
        Path file = Path.of("target", "test-classes", resource).toAbsolutePath();
        return withOptions("--config", file.toString());
    }

    ClusterPlan withOptions(String... more) {
        List<String> all = new ArrayList<>(options);
        all.addAll(List.of(more));
        return new ClusterPlan(
                name, replicas, later, profile, List.copyOf(all), jvm, network, clocks);
    }

    public ClusterPlan withJvm(String... words) {
        return new ClusterPlan(
                name, replicas, later, profile, options, List.of(words), network, clocks);
    }

    public ClusterPlan withNetwork() {
        return new ClusterPlan(name, replicas, later, profile, options, jvm, true, clocks);
    }

    public ClusterPlan withClocks(Map<String, Duration> offsets) {
        return new ClusterPlan(name, replicas, later, profile, options, jvm, network, offsets);
    }

    /** Options of that replica's JVM. */
    List<String> jvmOf(String replica) {
        if (!clocks.containsKey(replica)) return jvm;
        List<String> all = new ArrayList<>(jvm);
        all.add("-Dringfence.clock-offset=" + clocks.get(replica).toMillis() + "ms");
        return all;
    }
}
