package io.ringfence;

import static io.ringfence.TestMember.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.Ledger.Command;
import io.ringfence.Ledger.Totals;
import io.ringfence.api.Outcome;
import io.ringfence.api.PartitionedClient;
import io.ringfence.api.internal.Internals;
import io.ringfence.api.internal.Partition;
import io.ringfence.internal.partition.NodePartitions;
import io.ringfence.internal.partition.PartitionsView;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/** Hosts of a partitioned {@link Ledger} in this JVM, each with its own PostgreSQL. */
public final class LedgerHosts implements AutoCloseable {
    public final Ledger machine = new Ledger();
    public final Group<?, Command, Totals> group;
    private final Path root;
    private final Map<String, Integer> ports = new TreeMap<>();
    private final Map<String, ReplicaHost<Command, Totals>> hosts = new TreeMap<>();
    private final Map<String, Group<?, Command, Totals>> groups = new TreeMap<>();
    private final TestMember waiting = new TestMember(ConfigFactory.load());
    private List<String> seedNodes;

    public LedgerHosts(Path root, int partitions, String... voters) {
        this.root = root;
        this.seedNodes = List.of(voters);
        this.group = Group.of("ledger", machine).withPartitions(partitions).withVoters(voters);
        for (String voter : voters) ports.put(voter, TestPorts.free());
    }

    public ReplicaHost<Command, Totals> start(String node, String settings)
            throws InterruptedException {
        return start(node, group, settings, setup -> setup);
    }

    public ReplicaHost<Command, Totals> start(
            String node,
            Group<?, Command, Totals> own,
            String settings,
            UnaryOperator<ReplicaSetup<Command, Totals>> more)
            throws InterruptedException {
        int port = ports.computeIfAbsent(node, any -> TestPorts.free());
        Config over = ConfigFactory.parseString(settings).withFallback(TestSettings.PARTITIONS);
        ReplicaSetup<Command, Totals> setup =
                ReplicaSetup.of(own, root.resolve(node))
                        .withOverrides(over)
                        .withNode(node, "127.0.0.1:" + port)
                        .withSeeds(seeds().toArray(String[]::new));
        groups.put(node, own);
        hosts.put(node, more.apply(setup).start());
        return hosts.get(node);
    }

    /** The seeds of the nodes that start from now on, instead of the initial nodes. */
    public void seedWith(String... nodes) {
        seedNodes = List.of(nodes);
    }

    /** No node leaves the cluster, or hands over its leaders. */
    public void crashAll() {
        hosts.values().forEach(host -> host.system().terminate());
        hosts.values().parallelStream().forEach(ReplicaHost::close);
        hosts.clear();
    }

    public List<String> seeds() {
        return seedNodes.stream()
                .map(voter -> "akka://ringfence@127.0.0.1:" + ports.get(voter))
                .toList();
    }

    public void stop(String node) {
        hosts.remove(node).close();
    }

    public ReplicaHost<Command, Totals> host(String node) {
        return hosts.get(node);
    }

    public HostedPartitions<Command, Totals> client(String node) {
        return host(node).partitioned(groups.get(node));
    }

    NodePartitions<Command, Totals> partitions(String node) {
        return Internals.of(client(node)).current().orElseThrow();
    }

    PartitionsView view(String node) {
        return partitions(node).view();
    }

    /** An account in that partition. */
    public String account(String prefix, int partition) {
        return IntStream.range(0, 1_000)
                .mapToObj(n -> prefix + n)
                .filter(key -> Partition.of(key, group.partitions()) == partition)
                .findFirst()
                .orElseThrow();
    }

    /** Sends that many transfers among eight accounts, all at once. */
    public static void transfer(PartitionedClient<Command, Totals> client, int count) {
        IntStream.range(0, count)
                .mapToObj(
                        n ->
                                client.submit(
                                        new Ledger.Transfer("a" + n % 8, "a" + n / 8 % 8, n),
                                        TIMEOUT))
                .toList()
                .forEach(TestMember::done);
    }

    public static Totals totals(PartitionedClient<Command, Totals> client) {
        List<Outcome<Totals>> all =
                client.queryAll(new Ledger.Read(""), TIMEOUT).toCompletableFuture().join();
        return all.stream().map(Outcome::orElseThrow).reduce(Totals.NONE, Totals::plus);
    }

    public void awaitArrived(String node, long transfers) {
        await(() -> assertThat(totals(client(node))).isEqualTo(Totals.after(transfers)));
    }

    public void await(Runnable assertion) {
        waiting.await(assertion);
    }

    @Override
    public void close() {
        hosts.values().parallelStream().forEach(ReplicaHost::close);
        waiting.close();
    }
}
