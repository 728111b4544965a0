package io.ringfence.app.internal.recovery;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.api.internal.Partition;
import io.ringfence.app.internal.backup.BackupSet;
import io.ringfence.app.internal.support.Json;
import io.ringfence.persistence.StartupException;
import io.ringfence.persistence.internal.snapshot.BackupHeader;
import io.ringfence.protocol.internal.Founding;
import io.ringfence.protocol.internal.replica.GroupRecovery;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A backup file whose group has the name of a partition. The file does not say how many partitions
 * there were, or in which cluster, but the directory of its backup does.
 *
 * @param group the group with partitions
 * @param listed the number of partitions, if the manifest beside the file lists the file
 */
record PartitionFile(
        Path file, BackupHeader header, String group, int number, Optional<Integer> listed) {
    private static final Pattern NAME = Pattern.compile("(.+)-(0|[1-9]\\d?)");

    /** Empty if no partition has such a name. */
    static Optional<PartitionFile> of(Path file, BackupHeader header) throws IOException {
        Matcher name = NAME.matcher(header.group());
        if (!name.matches()) return Optional.empty();
        int number = Integer.parseInt(name.group(2));
        Path manifest = file.resolveSibling("manifest.json");
        JsonNode digests =
                Files.exists(manifest)
                        ? Json.problem(Files.readAllBytes(manifest)).path("sha256")
                        : Json.object();
        Optional<Integer> listed =
                Optional.of(digests.size())
                        .filter(
                                any ->
                                        digests.path(number)
                                                .asText()
                                                .equals(header.chunks().digest()));
        return Optional.of(new PartitionFile(file, header, name.group(1), number, listed));
    }

    /** The refusal of a partition's file by a node that has no placement table. */
    StartupException withoutTable() {
        return new StartupException(
                ("it is one partition of the group %s, whose placement table is not in this data"
                     + " directory. To restore the whole group, name the backup's directory in"
                     + " place of the file. For a partition with NO SURVIVOR, restore the file on a"
                     + " node that has kept its disk")
                        .formatted(group));
    }

    /**
     * Whether the file is of a partition, and not of a group with such a name.
     *
     * @param stated the backup's number of partitions according to the operator
     * @throws StartupException if the partition does not fit the node's group
     */
    boolean fits(StoppedNode node, Optional<Integer> stated) {
        int count = node.stored(group).table() ? node.partitions(group) : 0;
        Optional<Integer> saved = listed.or(() -> stated);
        if (saved.isEmpty() && number >= count) return false;
        if (count == 0) throw withoutTable();
        if (saved.isEmpty()) requireNeverRestored(node, count);
        else if (saved.get() != count || number >= count) throw otherCount(saved.get(), count);
        if (listed.isPresent()) requireSameCluster(node);
        return true;
    }

    private StartupException otherCount(int saved, int count) {
        return new StartupException(
                ("it is of a backup with %d partitions, but the group %s has %d, so it has other"
                                + " keys than %s. Use a backup with %3$d partitions, or restore the"
                                + " whole group from this backup's directory")
                        .formatted(saved, group, count, header.group()));
    }

    /** Only a restore changes the number of partitions. */
    private void requireNeverRestored(StoppedNode node, int count) {
        if (!header.founding().isAnew() && !GroupRecovery.follows(node.state(group).term())) return;
        throw new StartupException(
                ("no manifest.json beside it lists this file, so its number of partitions is"
                     + " unknown. Restore the file from the directory of its backup. If it was"
                     + " saved alone, while the group had %1$d partitions, add --partitions %1$d")
                        .formatted(count));
    }

    /** The partition has no survivor to compare with, but the backup's other partitions may. */
    private void requireSameCluster(StoppedNode node) {
        for (int p : node.stored(group).partitions()) {
            String name = Partition.name(group, p);
            Path other = BackupSet.file(file.toAbsolutePath().getParent(), name);
            Optional<Founding> own = node.state(name).founding();
            if (own.isEmpty() || !Files.exists(other)) continue;
            Founding saved = founding(other);
            if (saved.group().equals(own.get().group())) return;
            // A partition that was restored or recovered has another id than in earlier backups.
            if (own.get().isAnew() && saved.term().isBefore(own.get().term())) continue;
            throw new StartupException(
                    ("it is of another cluster: in its backup, %s has the id %s, and here %s. Use a"
                                    + " backup of this cluster")
                            .formatted(name, saved.group(), own.get().group()));
        }
    }

    private static Founding founding(Path file) {
        try (DataInputStream in = new DataInputStream(Files.newInputStream(file))) {
            return BackupHeader.read(in).founding();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (StartupException e) {
            throw new StartupException(file + ": " + e.getMessage() + "; move that file away", e);
        }
    }
}
