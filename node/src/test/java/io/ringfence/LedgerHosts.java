package io.ringfence;

import static io.ringfence.Eventually.await;
import static io.ringfence.TestMember.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.ringfence.Ledger.Command;
import io.ringfence.Ledger.Totals;
import io.ringfence.api.Outcome;
import io.ringfence.api.PartitionedClient;
import io.ringfence.api.internal.Internals;
import io.ringfence.api.internal.Partition;
import io.ringfence.internal.node.partition.NodePartitions;
import io.ringfence.internal.node.partition.PartitionsView;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/** Hosts of a partitioned {@link Ledger} in this JVM. */
public final class LedgerHosts extends TestHosts {
    public final Ledger machine = new Ledger();
    public final Group<?, Command, Totals> group;
    private final Map<String, Group<?, Command, Totals>> groups = new TreeMap<>();

    public LedgerHosts(Path root, int partitions, String... voters) {
        super(root, TestSettings.PARTITIONS, List.of(voters));
        this.group = Group.of("ledger", machine).withPartitions(partitions).withVoters(voters);
    }

    public ReplicaHost<Command, Totals> start(String node, String settings) {
        return start(node, group, settings, setup -> setup);
    }

    public ReplicaHost<Command, Totals> start(
            String node,
            Group<?, Command, Totals> own,
            String settings,
            UnaryOperator<ReplicaSetup<Command, Totals>> more) {
        groups.put(node, own);
        return start(
                more.apply(setup(node, own).withOverrides(ConfigFactory.parseString(settings))));
    }

    @Override
    @SuppressWarnings("unchecked") // the first group of each host is a ledger
    public ReplicaHost<Command, Totals> host(String node) {
        return (ReplicaHost<Command, Totals>) super.host(node);
    }

    public HostedPartitions<Command, Totals> client(String node) {
        return host(node).partitioned(groups.get(node));
    }

    public NodePartitions<Command, Totals> partitions(String node) {
        return Internals.of(client(node)).current().orElseThrow();
    }

    public PartitionsView view(String node) {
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
}
