package io.ringfence.internal.node.partition;

import io.ringfence.api.internal.Partition;
import io.ringfence.persistence.internal.journal.PropertiesFile;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The file with the groups that a restored node is expected to have: those that were restored, and
 * those of its first start afterwards. A group that a later release adds is not among them.
 */
public record RestoredGroups(Path directory) {
    private static final String GROUPS = "groups";
    private static final String STARTED = "started";

    private PropertiesFile file() {
        return new PropertiesFile(directory.resolve("restored.properties"));
    }

    /** Empty if the directory was never restored. */
    public SortedSet<String> names() {
        return new TreeSet<>(
                file().read().stream()
                        .flatMap(read -> Stream.of(read.getProperty(GROUPS, "").split(",")))
                        .filter(name -> !name.isEmpty())
                        .toList());
    }

    /** Called before the restore of a whole group writes anything. */
    public void restoring(String group) {
        write(List.of(group), false);
    }

    /** Called at each start of the node, with all its groups. */
    public void starting(Collection<String> groups) {
        boolean first =
                file().read()
                        .filter(read -> !Boolean.parseBoolean(read.getProperty(STARTED)))
                        .isPresent();
        if (first) write(groups, true);
    }

    /** A partition's file that was restored without its manifest was taken for a group. */
    public void forgetPartitions(String group, int count) {
        SortedSet<String> all = names();
        if (all.removeAll(
                IntStream.range(0, count).mapToObj(p -> Partition.name(group, p)).toList())) {
            replace(all, false);
        }
    }

    private void write(Collection<String> more, boolean started) {
        SortedSet<String> all = names();
        all.addAll(more);
        replace(all, started);
    }

    private void replace(SortedSet<String> all, boolean started) {
        file().write(Map.of(GROUPS, String.join(",", all), STARTED, Boolean.toString(started)));
    }
}
