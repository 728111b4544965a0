package io.ringfence.app.command.local;

import io.ringfence.app.GroupReplica;
import io.ringfence.app.StoppedNode;
import io.ringfence.app.command.Console;
import io.ringfence.app.command.support.BackupSet;
import io.ringfence.internal.partition.RestoreMark;
import io.ringfence.persistence.BackupHeader;
import io.ringfence.protocol.partition.FirstRows;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Restores the partitions of a {@link BackupSet} of which one node is the first.
 *
 * @param voters the initial nodes of the new cluster
 */
record PartitionsRestore(Console console, BackupSet set, GroupReplica table, List<String> voters) {
    /** The node is marked as incomplete until all of its partitions are written. */
    void into(StoppedNode node, Path dataDirectory) throws IOException {
        int count = set.digests().size();
        List<Integer> own =
                IntStream.range(0, count)
                        .filter(p -> FirstRows.firstNode(p, voters).equals(table.replica().name()))
                        .boxed()
                        .toList();
        new RestoreMark("", count, voters).write(dataDirectory, table.group());
        Console.Progress progress = console.progress("partitions restored", own.size());
        for (int i = 0; i < own.size(); i++) {
            try (DataInputStream in = set.open(own.get(i))) {
                node.restore(BackupHeader.read(in), in, bytes -> {});
            }
            progress.at(i + 1L);
        }
        new RestoreMark(set.id(), count, voters).write(dataDirectory, table.group());
        console.out()
                .printf(
                        "%s has %d of the %d partitions of the group %s, from the backup"
                                + " %s.%nRestore that backup on each of %s, and then start them.%n",
                        table.replica(),
                        own.size(),
                        count,
                        table.group(),
                        set.id(),
                        String.join(", ", voters));
    }
}
