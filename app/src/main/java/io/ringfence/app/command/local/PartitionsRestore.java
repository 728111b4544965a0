package io.ringfence.app.command.local;

import io.ringfence.api.internal.Partition;
import io.ringfence.app.GroupReplica;
import io.ringfence.app.StoppedNode;
import io.ringfence.app.command.Console;
import io.ringfence.app.command.internal.FrozenBackup;
import io.ringfence.app.command.support.BackupSet;
import io.ringfence.internal.partition.RestoreMark;
import io.ringfence.persistence.BackupHeader;
import io.ringfence.persistence.StartupException;
import io.ringfence.protocol.partition.FirstRows;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Restores the partitions of a {@link BackupSet} of which one node is the first.
 *
 * @param voters the initial nodes of the new cluster
 * @param count the partitions of the new cluster
 */
record PartitionsRestore(
        Console console,
        BackupSet set,
        GroupReplica table,
        List<String> voters,
        int count,
        Optional<FrozenBackup> frozen) {
    PartitionsRestore {
        if (count != set.digests().size() && frozen.isEmpty()) {
            throw new StartupException(
                    ("the backup has %d partitions. To change that number, save a group"
                                    + " of entities with ringfence backup --freeze")
                            .formatted(set.digests().size()));
        }
    }

    private void restore(int partition, StoppedNode node) throws IOException {
        if (frozen.isPresent()) {
            try (Repartition part =
                    new Repartition(frozen.get(), new Partition(partition, count), console)) {
                part.into(node);
            }
        } else {
            try (DataInputStream in = set.open(partition)) {
                node.restore(BackupHeader.read(in), in, bytes -> {});
            }
        }
    }

    /** The node is marked as incomplete until all of its partitions are written. */
    void into(StoppedNode node, Path dataDirectory) throws IOException {
        List<Integer> own =
                IntStream.range(0, count)
                        .filter(p -> FirstRows.firstNode(p, voters).equals(table.replica().name()))
                        .boxed()
                        .toList();
        new RestoreMark("", count, voters).write(dataDirectory, table.group());
        Console.Progress progress = console.progress("partitions restored", own.size());
        for (int i = 0; i < own.size(); i++) {
            restore(own.get(i), node);
            progress.at(i + 1L);
        }
        TableRestore.write(set, node);
        new RestoreMark(set.id(), count, voters).write(dataDirectory, table.group());
        console.out()
                .printf(
                        "%s has %d of the %d partitions of the group %s, from the backup"
                            + " %s.%nRestore that backup on each of %s, and then start them. They"
                            + " copy the other replicas from one another.%n",
                        table.replica(),
                        own.size(),
                        count,
                        table.group(),
                        set.id(),
                        String.join(", ", voters));
    }
}
