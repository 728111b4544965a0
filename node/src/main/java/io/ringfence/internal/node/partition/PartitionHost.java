package io.ringfence.internal.node.partition;

import akka.actor.typed.ActorSystem;
import io.ringfence.api.internal.EventSourcedMachine;
import io.ringfence.api.internal.Partition;
import io.ringfence.internal.replica.group.RunningReplica;
import io.ringfence.internal.replica.metrics.MeterFactory;
import io.ringfence.persistence.Ownership;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * What the partitions of one group get from their node.
 *
 * @param voters the initial nodes
 * @param ownership of the node's data; empty while it is lost
 * @param directory the data directory
 * @param url of the node's server for operators; empty without one
 */
public record PartitionHost<C, R>(
        ActorSystem<?> system,
        EventSourcedMachine<?, C, ?, R> machine,
        int count,
        List<String> voters,
        RunningReplica<PlacementMachine.Request, PlacementMachine.Reply> table,
        RunningReplica.Starter starter,
        Supplier<Optional<Ownership>> ownership,
        MeterFactory meters,
        Path directory,
        Supplier<String> url) {
    public String group() {
        return table.shared().group();
    }

    /** The id of this node's replicas. */
    public String here() {
        return table.shared().replica().name();
    }

    public String nameOf(int partition) {
        return Partition.name(group(), partition);
    }
}
