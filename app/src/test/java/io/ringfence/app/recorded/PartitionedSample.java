package io.ringfence.app.recorded;

import static io.ringfence.app.recorded.Nodes.TIMEOUT;
import static io.ringfence.app.recorded.Nodes.await;
import static io.ringfence.app.recorded.Nodes.join;

import io.ringfence.Group;
import io.ringfence.HostedPartitions;
import io.ringfence.PartitionStatus;
import io.ringfence.ReplicaHost;
import io.ringfence.ReplicaStatus;
import io.ringfence.api.Consistency;
import io.ringfence.protocol.EntryId;
import java.util.List;

/** A sample with two partitions, whose keys send messages to each other. */
abstract class PartitionedSample<C, R> implements Sample {
    static final List<String> KEYS = List.of("ann", "bob", "cy", "dee", "eve");

    private final Group<?, C, R> group;

    PartitionedSample(Group<?, C, R> group) {
        this.group = group.withVoters(Nodes.IDS).withPartitions(2);
    }

    /** The values of one key. */
    abstract String read(ReplicaHost<?, ?> host, String key, Consistency consistency);

    @Override
    public Group<?, C, R> group() {
        return group;
    }

    HostedPartitions<C, R> partitions(ReplicaHost<?, ?> host) {
        return host.partitioned(group);
    }

    void awaitValue(ReplicaHost<?, ?> host, String key, String value) {
        await(value, () -> read(host, key, Consistency.LINEARIZABLE), all -> all.contains(value));
    }

    @Override
    public List<String> read(ReplicaHost<?, ?> host, Consistency consistency) {
        return KEYS.stream().map(key -> key + " " + read(host, key, consistency)).toList();
    }

    /** Each round of the recording gives a timer to another key. */
    @Override
    public long awaitTimers(ReplicaHost<?, ?> host) {
        for (String key : KEYS.subList(0, 3)) awaitValue(host, key, "fired");
        awaitAgreement(host, 3);
        return replicas(host).stream()
                .mapToLong(all -> all.get(0).effects().orElseThrow().timers())
                .sum();
    }

    @Override
    public List<EntryId> snapshot(ReplicaHost<?, ?> host) {
        return join(partitions(host).snapshot(TIMEOUT)).stream().map(Nodes::result).toList();
    }

    @Override
    public List<List<ReplicaStatus>> replicas(ReplicaHost<?, ?> host) {
        return join(partitions(host).cluster()).stream().map(PartitionStatus::replicas).toList();
    }
}
