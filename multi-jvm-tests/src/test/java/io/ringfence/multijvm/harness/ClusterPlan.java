package io.ringfence.multijvm.harness;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The cluster that a test needs.
 *
 * @param name its directory below {@code target/multi-jvm}
 * @param replicas the initial voters, one per node
 * @param later replicas that may join later; their nodes are seeds from the start
 * @param profile {@code default} or {@code fast}
 * @param options additional options of the {@code node} command, for every node
 * @param jvm additional JVM options, for every node
 * @param network whether traffic between the nodes goes through a {@link Network}
 * @param clocks the wall clock offset of a replica's node; zero if absent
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
    /** For measurements, {@code -Dprofile=fast} replaces the profile and timeouts of every plan. */
    private static final Optional<String> MEASURED =
            Optional.ofNullable(System.getProperty("profile"));

    /** Shared by tests in which no leader becomes unresponsive. */
    public static final ClusterPlan PATIENT = three("patient").patient();

    /** Shared by tests that need the profile {@code default} unchanged. */
    public static final ClusterPlan DEFAULT = three("default-profile").withProfile("default");

    /**
     * Shared by tests that wait for the timeouts of the profile {@code default}, and by all tests
     * of {@code mvn verify}. It takes a snapshot every 200 entries, and keeps 50 entries behind it.
     * No pause outlasts its downing margin.
     */
    public static final ClusterPlan SHORT_LOG =
            three("short-log")
                    .withProfile("default")
                    .withConfig("short-log.conf")
                    .withJvm("-Dringfence.downing.replica-margin=1h");

    /** Shared by tests with partitions or lease reads. No fault outlasts its downing margin. */
    public static final ClusterPlan NETWORK =
            three("network")
                    .withProfile("default")
                    .withJvm("-Dringfence.downing.replica-margin=1h", "-Dringfence.read-lease=1s")
                    .withNetwork();

    /**
     * Three nodes in the profile {@code fast}. On a busy machine it causes needless elections, so
     * only tests that measure a failover keep it.
     */
    public static ClusterPlan three(String name) {
        return founded(name, "r1", "r2", "r3");
    }

    /** A single-node group. */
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
        return new ClusterPlan(
                name, replicas, later, MEASURED.orElse(other), options, jvm, network, clocks);
    }

    /**
     * @param resource a configuration file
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

    /** Adds options to those that the plan has. */
    public ClusterPlan withJvm(String... words) {
        List<String> all = Stream.concat(jvm.stream(), Stream.of(words)).toList();
        return new ClusterPlan(name, replicas, later, profile, options, all, network, clocks);
    }

    /**
     * Sets timeouts so long that a busy machine causes no election. A leader whose process exits is
     * still replaced at once.
     */
    public ClusterPlan patient() {
        if (MEASURED.isPresent()) return withProfile(MEASURED.get());
        return withProfile("default")
                .withJvm(patientSettings().stream().map(s -> "-D" + s).toArray(String[]::new));
    }

    /** The settings behind {@link #patient}, each as {@code path=value}. */
    public static List<String> patientSettings() {
        return List.of(
                "ringfence.leader.silence=15s",
                "ringfence.leader.check-quorum=15s",
                "akka.cluster.failure-detector.acceptable-heartbeat-pause=15s");
    }

    public ClusterPlan withNetwork() {
        return new ClusterPlan(name, replicas, later, profile, options, jvm, true, clocks);
    }

    public ClusterPlan withClocks(Map<String, Duration> offsets) {
        return new ClusterPlan(name, replicas, later, profile, options, jvm, network, offsets);
    }

    /** The JVM options of that replica's node. */
    List<String> jvmOf(String replica) {
        if (!clocks.containsKey(replica)) return jvm;
        // The plan's options may end with a main class.
        List<String> all = new ArrayList<>(jvm);
        all.add(0, "-Dringfence.clock-offset=" + clocks.get(replica).toMillis() + "ms");
        return all;
    }
}
