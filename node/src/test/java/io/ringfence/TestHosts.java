package io.ringfence;

import static io.ringfence.Eventually.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import io.ringfence.api.internal.Internals;
import io.ringfence.protocol.internal.partition.MoveRules;
import io.ringfence.protocol.internal.partition.Placement;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * The hosts of one cluster in this JVM, each with its own PostgreSQL. A node keeps its address when
 * it starts again. A test with only one node needs only {@link #alone}.
 */
public class TestHosts implements AutoCloseable {
    private final Path root;
    private final Config settings;
    private final Map<String, Integer> ports = new ConcurrentHashMap<>();
    private final Map<String, ReplicaHost<?, ?>> hosts = new ConcurrentSkipListMap<>();
    private volatile List<String> seedNodes;

    /**
     * @param settings usually one of {@link TestSettings}
     * @param seedNodes the first of them bootstraps the cluster
     */
    public TestHosts(Path root, Config settings, List<String> seedNodes) {
        this.root = root;
        this.settings = settings;
        this.seedNodes = List.copyOf(seedNodes);
    }

    /** The setup of r1 as the only node of a new cluster. The caller closes the host. */
    public static <C, R> ReplicaSetup<C, R> alone(
            Group<?, C, R> group, Path directory, Config settings) {
        return new TestHosts(directory, settings, List.of("r1")).setup("r1", group, directory);
    }

    /** The setup of a node whose data directory is {@code root/node}. */
    public <C, R> ReplicaSetup<C, R> setup(String node, Group<?, C, R> group) {
        return setup(node, group, root.resolve(node));
    }

    public <C, R> ReplicaSetup<C, R> setup(String node, Group<?, C, R> group, Path directory) {
        return ReplicaSetup.of(group, directory)
                .withOverrides(settings)
                .withNode(node, address(node))
                .withSeeds(seeds().toArray(String[]::new));
    }

    public <C, R> ReplicaHost<C, R> start(String node, Group<?, C, R> group) {
        return start(setup(node, group));
    }

    public <C, R> ReplicaHost<C, R> start(ReplicaSetup<C, R> setup) {
        try {
            ReplicaHost<C, R> host = setup.start();
            hosts.put(nodeOf(setup), host);
            return host;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted", e);
        }
    }

    protected static String nodeOf(ReplicaSetup<?, ?> setup) {
        return setup.overrides().getString("ringfence.replica");
    }

    /** The port of that node, or of any other member that needs the same port again. */
    public int port(String node) {
        return ports.computeIfAbsent(node, any -> TestPorts.free());
    }

    private String address(String node) {
        return "127.0.0.1:" + port(node);
    }

    /** The value of {@code akka.cluster.seed-nodes} for a member of this cluster. */
    public List<String> seeds() {
        return seedNodes.stream().map(node -> "akka://ringfence@" + address(node)).toList();
    }

    /** Changes the seeds of later setups. */
    public void seedWith(String... nodes) {
        seedNodes = List.of(nodes);
    }

    public ReplicaHost<?, ?> host(String node) {
        assertThat(hosts).containsKey(node);
        return hosts.get(node);
    }

    /** The hosts that run, in the order of their names. */
    public List<ReplicaHost<?, ?>> running() {
        return List.copyOf(hosts.values());
    }

    /** The host's replica of that partition. Waits until the replica has started. */
    public static <C, R> GroupHandle<C, R> replica(
            ReplicaHost<?, ?> host, Group<?, C, R> group, int partition) {
        var all = Internals.of(host.partitioned(group));
        await(() -> assertThat(all.current().flatMap(own -> own.replica(partition))).isPresent());
        return all.current().orElseThrow().replica(partition).orElseThrow();
    }

    /** The first leaders of partitions hand over a few seconds after the nodes have started. */
    public static void awaitPreferredLeaders(ReplicaHost<?, ?> host, Group<?, ?, ?> group) {
        await(() -> assertPreferredLeaders(host.partitioned(group)));
    }

    private static void assertPreferredLeaders(HostedPartitions<?, ?> group) {
        Placement table = Internals.of(group).current().orElseThrow().view().table();
        assertThat(group.cluster().toCompletableFuture().join())
                .map(partition -> partition.leader().map(ReplicaStatus::replica))
                .isNotEmpty()
                .isEqualTo(
                        table.rows().stream()
                                .map(row -> MoveRules.leader(table, row, table.nodes().keySet()))
                                .toList());
    }

    /** Stops the node gracefully, if it runs. */
    public void stop(String node) {
        ReplicaHost<?, ?> host = hosts.remove(node);
        if (host != null) host.close();
    }

    /** Stops all nodes at the same time. They can be started again. */
    public void stopAll() {
        running().parallelStream().forEach(ReplicaHost::close);
        hosts.clear();
    }

    /** No node leaves the cluster, or hands over its leaders. */
    public void crashAll() {
        hosts.values().forEach(host -> host.system().terminate());
        stopAll();
    }

    @Override
    public void close() {
        stopAll();
    }
}
