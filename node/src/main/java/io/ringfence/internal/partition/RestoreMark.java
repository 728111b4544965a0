package io.ringfence.internal.partition;

import io.ringfence.fence.internal.DurableFile;
import io.ringfence.persistence.StartupException;
import io.ringfence.persistence.postgres.FileOwner;
import io.ringfence.protocol.partition.Layout;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeSet;

/**
 * The file in which {@code restore} records a backup of partitions in a data directory. A node that
 * was left out would bootstrap its partitions empty, so the nodes compare their marks.
 *
 * @param backup the id of the backup; empty while it is being restored
 * @param voters the initial nodes of the new cluster
 */
public record RestoreMark(String backup, int partitions, List<String> voters) {
    public RestoreMark {
        voters = List.copyOf(new TreeSet<>(voters));
    }

    private static Path file(Path directory, String group) {
        return directory.resolve("restored-" + group + ".properties");
    }

    public void write(Path directory, String group) throws IOException {
        Path file = file(directory, group);
        DurableFile.write(
                file,
                "backup=%s\npartitions=%s\nvoters=%s\n"
                        .formatted(backup, partitions, String.join(",", voters)));
        FileOwner.inherit(file);
    }

    static Optional<RestoreMark> read(Path directory, String group) {
        Path file = file(directory, group);
        if (!Files.exists(file)) return Optional.empty();
        Properties mark = new Properties();
        try (Reader reader = Files.newBufferedReader(file)) {
            mark.load(reader);
            return Optional.of(
                    new RestoreMark(
                            mark.getProperty("backup", ""),
                            Integer.parseInt(mark.getProperty("partitions")),
                            List.of(mark.getProperty("voters", "").split(","))));
        } catch (IOException | IllegalArgumentException e) {
            throw new StartupException(file + " cannot be read: " + e, e);
        }
    }

    /** Why a new cluster with that layout cannot start from what was restored. */
    Optional<String> conflictWith(Layout layout) {
        if (backup.isEmpty()) {
            return Optional.of(
                    "its restore did not complete: restore again, into a new data directory");
        }
        if (partitions == layout.partitions() && voters.equals(layout.voters())) {
            return Optional.empty();
        }
        return Optional.of(
                "it was restored with %s partitions on %s, but has %s partitions on %s"
                        .formatted(partitions, voters, layout.partitions(), layout.voters()));
    }
}
