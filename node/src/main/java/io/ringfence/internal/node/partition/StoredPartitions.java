package io.ringfence.internal.node.partition;

import io.ringfence.api.internal.Partition;
import io.ringfence.persistence.Database;
import io.ringfence.persistence.Journal;
import io.ringfence.persistence.internal.snapshot.ReplicaRows;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.replica.GroupRecovery;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * What a node's database has of a group with partitions, whatever their number is or was.
 *
 * @param table whether it has a replica with the name of the group itself
 */
public record StoredPartitions(Place place, boolean table, List<Integer> partitions) {
    /** Where a node keeps a group. */
    public record Place(String group, ReplicaId node, Path directory, Database database) {
        /** The command that deletes all that the node has of the group. */
        public String emptyCommand() {
            return "'%s --all-partitions'%s"
                    .formatted(
                            GroupRecovery.emptyCommand(group, node, directory.toString()),
                            database.files().isPresent() ? "" : " with the node's --jdbc options");
        }

        private String persistenceId(int partition) {
            return Journal.persistenceId(Partition.name(group, partition), node);
        }
    }

    /**
     * Blocks.
     *
     * @param groups of the node, whose names may look like those of partitions
     */
    public static StoredPartitions of(Place place, Collection<String> groups) {
        List<Integer> possible =
                IntStream.range(0, Partition.COUNT_MAX)
                        .filter(p -> !groups.contains(Partition.name(place.group(), p)))
                        .boxed()
                        .toList();
        String table = Journal.persistenceId(place.group(), place.node());
        List<String> ids =
                Stream.concat(possible.stream().map(place::persistenceId), Stream.of(table))
                        .toList();
        Set<String> stored = new ReplicaRows(place.database()).stored(ids);
        return new StoredPartitions(
                place,
                stored.contains(table),
                possible.stream().filter(p -> stored.contains(place.persistenceId(p))).toList());
    }

    /** The names of the replicas' groups, with the table last. */
    public List<String> names() {
        return Stream.concat(
                        partitions.stream().map(p -> Partition.name(place.group(), p)),
                        table ? Stream.of(place.group()) : Stream.empty())
                .toList();
    }
}
