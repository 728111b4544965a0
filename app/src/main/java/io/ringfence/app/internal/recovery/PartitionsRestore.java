package io.ringfence.app.internal.recovery;

import io.ringfence.api.internal.Partition;
import io.ringfence.app.internal.backup.BackupSet;
import io.ringfence.app.internal.backup.FrozenBackup;
import io.ringfence.app.internal.support.Console;
import io.ringfence.app.internal.support.FileProgress;
import io.ringfence.internal.node.partition.RestoreMark;
import io.ringfence.internal.node.partition.RestoredGroups;
import io.ringfence.internal.node.partition.StoredPartitions;
import io.ringfence.internal.replica.entity.store.EntityDirectory;
import io.ringfence.persistence.StartupException;
import io.ringfence.persistence.internal.snapshot.BackupHeader;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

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
                BackupHeader header = BackupHeader.read(in);
                FileProgress progress = console.fileProgress("restored for " + header.group());
                node.restore(header, in, progress.add(header.group(), header.snapshot().bytes()));
            }
        }
    }

    /**
     * Throws a {@link StartupException} if the node has anything of the group that this restore may
     * not replace. It replaces an earlier restore, unless a partition has run since.
     */
    void requireRoom(StoppedNode node, Path dataDirectory) {
        new RestoredGroups(dataDirectory).forgetPartitions(table.group(), count);
        StoredPartitions stored = node.stored(table.group());
        StoredPartitions.Place place = stored.place();
        boolean unused =
                RestoreMark.read(place.directory(), place.group())
                        .filter(RestoreMark::unused)
                        .isPresent();
        if (stored.names().isEmpty()) {
            requireNoEntityFiles(place);
        } else if (unused ? node.partitions() > 0 : !isBlank(stored, node)) {
            throw new StartupException(
                    ("%s already has data of the group %s: the replicas of %s. To keep that data,"
                                    + " restore into %s. To delete it, run %s, and restore again")
                            .formatted(
                                    place.database(),
                                    place.group(),
                                    String.join(", ", stored.names()),
                                    place.database().files().isPresent()
                                            ? "a new data directory"
                                            : "a new data directory and an empty database",
                                    place.emptyCommand()));
        }
    }

    /** The node has started without the group, which was not bootstrapped. */
    private static boolean isBlank(StoredPartitions stored, StoppedNode node) {
        return stored.partitions().isEmpty() && node.state().founding().isEmpty();
    }

    private static void requireNoEntityFiles(StoredPartitions.Place place) {
        for (int p = 0; p < Partition.COUNT_MAX; p++) {
            String name = Partition.name(place.group(), p);
            Path files = EntityDirectory.of(place.directory(), name).path();
            if (!Files.exists(files)) continue;
            throw new StartupException(
                    files
                            + " has entities of an earlier group, whose journal is in another"
                            + " database: name a new data directory");
        }
    }

    /** The node is marked as incomplete until all of its partitions are written. */
    void into(StoppedNode node, Path dataDirectory) throws IOException {
        RestoreMark complete = new RestoreMark(set.id(), count, voters, true);
        List<Integer> own = complete.partitionsOf(table.replica().name());
        new RestoredGroups(dataDirectory).restoring(table.group());
        new RestoreMark("", count, voters, true).write(dataDirectory, table.group());
        node.stored(table.group()).names().forEach(node::empty);
        Console.Progress progress = console.progress("partitions restored", own.size());
        for (int i = 0; i < own.size(); i++) {
            restore(own.get(i), node);
            progress.at(i + 1L);
        }
        TableRestore.write(set, node);
        complete.write(dataDirectory, table.group());
        console.out()
                .printf(
                        "%s has %d of the %s of the group %s, from the backup %s.%n",
                        table.replica(),
                        own.size(),
                        BackupSet.partitions(count),
                        table.group(),
                        set.id());
    }
}
