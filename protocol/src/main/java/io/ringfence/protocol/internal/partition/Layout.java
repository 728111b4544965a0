package io.ringfence.protocol.internal.partition;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What a node assumes about the partitions. All nodes must agree on it.
 *
 * @param voters the initial nodes
 * @param keys the key that the node's key function gives each of some sample commands
 * @param backup the id of the backup that the node was restored from; empty without one
 */
public record Layout(
        int partitions, List<String> voters, SortedMap<String, String> keys, String backup) {
    public Layout {
        voters = List.copyOf(new TreeSet<>(voters));
        keys = Collections.unmodifiableSortedMap(new TreeMap<>(keys));
    }

    /** How this layout contradicts that of the cluster. */
    Optional<String> conflictWith(int count, SortedMap<String, String> known) {
        if (partitions != count) {
            return Optional.of(
                    "it has "
                            + partitions
                            + " partitions, but the cluster has "
                            + count
                            + ". Start it with withPartitions("
                            + count
                            + "). The number cannot change in place; for entities, see"
                            + " ringfence restore --partitions");
        }
        for (var each : keys.entrySet()) {
            String theirs = known.getOrDefault(each.getKey(), each.getValue());
            if (theirs.equals(each.getValue())) continue;
            return Optional.of(
                    "its key function gives a sample of "
                            + each.getKey()
                            + " the key '"
                            + each.getValue()
                            + "', but that of the cluster gives it '"
                            + theirs
                            + "'. The key of a command cannot change");
        }
        return Optional.empty();
    }

    /** How this layout contradicts that of another initial node. */
    Optional<String> conflictWith(Layout other) {
        if (backup.equals(other.backup)) return conflictWith(other.partitions, other.keys);
        return Optional.of(
                "it was restored from "
                        + source()
                        + ", but other nodes from "
                        + other.source()
                        + ". Stop all nodes, and restore the same backup on every initial node,"
                        + " also where it was restored before");
    }

    private String source() {
        return backup.isEmpty() ? "no backup" : "the backup " + backup;
    }
}
