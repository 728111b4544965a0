package io.ringfence.internal.node.partition;

import io.ringfence.persistence.StartupException;
import io.ringfence.persistence.internal.journal.PropertiesFile;
import io.ringfence.protocol.internal.partition.FirstRows;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * The file in which {@code restore} records a backup of partitions in a data directory. A node that
 * was left out would bootstrap its partitions empty, so the nodes compare their marks. A node
 * deletes its mark before it starts a partition.
 *
 * @param backup the id of the backup; empty while it is being restored
 * @param voters the initial nodes of the new cluster
 * @param unused whether no partition has run since. False in the marks of earlier releases, which
 *     their nodes did not delete
 */
public record RestoreMark(String backup, int partitions, List<String> voters, boolean unused) {
    public RestoreMark {
        voters = List.copyOf(new TreeSet<>(voters));
    }

    private static PropertiesFile file(Path directory, String group) {
        return new PropertiesFile(directory.resolve("restored-" + group + ".properties"));
    }

    public void write(Path directory, String group) {
        file(directory, group)
                .write(
                        Map.of(
                                "backup", backup,
                                "partitions", Integer.toString(partitions),
                                "voters", String.join(",", voters),
                                "unused", Boolean.toString(unused)));
    }

    public static Optional<RestoreMark> read(Path directory, String group) {
        PropertiesFile file = file(directory, group);
        try {
            return file.read().map(RestoreMark::of);
        } catch (NumberFormatException e) {
            throw new StartupException(file.path() + " cannot be read: " + e, e);
        }
    }

    private static RestoreMark of(Properties mark) {
        return new RestoreMark(
                mark.getProperty("backup", ""),
                Integer.parseInt(mark.getProperty("partitions")),
                List.of(mark.getProperty("voters", "").split(",")),
                Boolean.parseBoolean(mark.getProperty("unused")));
    }

    public static void delete(Path directory, String group) {
        file(directory, group).delete();
    }

    /** The partitions that are restored on that node. */
    public List<Integer> partitionsOf(String node) {
        return IntStream.range(0, partitions)
                .filter(p -> FirstRows.firstNode(p, voters).equals(node))
                .boxed()
                .toList();
    }
}
