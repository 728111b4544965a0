package io.ringfence.internal.node.partition;

import io.ringfence.api.internal.Partition;
import io.ringfence.persistence.StartupException;
import io.ringfence.protocol.internal.partition.Placement;
import io.ringfence.protocol.internal.partition.Row;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Compares a node's settings for a group with partitions with what the node has stored. A key that
 * is looked up with another number of partitions, or in a partition of an earlier group, would seem
 * to have no state.
 *
 * @param count the configured number of partitions; 0 if there is none
 * @param voters the configured initial nodes
 */
public record StartCheck(StoredPartitions stored, int count, List<String> voters) {
    private String group() {
        return stored.place().group();
    }

    private String here() {
        return stored.place().node().name();
    }

    private Optional<RestoreMark> mark() {
        return RestoreMark.read(stored.place().directory(), group());
    }

    /**
     * Throws a {@link StartupException} if the node must not start, whatever other nodes have.
     *
     * @param placed the number of partitions in this node's table; 0 if it has none yet
     * @param alone whether no other node can have the table
     * @param isSource whether this node's replica of that partition is a recovery source
     */
    public void require(int placed, boolean alone, Predicate<String> isSource) {
        if (placed > 0 && mark().filter(mark -> hasRun(mark, isSource)).isPresent()) {
            RestoreMark.delete(stored.place().directory(), group());
        }
        Optional<String> why = Optional.empty();
        if (mark().filter(RestoreMark::unused).isPresent() || (placed == 0 && alone)) {
            why = whyNotCreate();
        } else if (placed > 0 && placed != count) {
            why = Optional.of(otherCount("its data has", placed) + ifLeftOut());
        }
        if (why.isPresent()) throw new StartupException(refusal(here(), group(), why.get()));
    }

    /** A node of an earlier release does not delete the mark. */
    private boolean hasRun(RestoreMark mark, Predicate<String> isSource) {
        List<Integer> own = mark.partitionsOf(here());
        return !mark.unused()
                || !own.equals(stored.partitions())
                || (!own.isEmpty() && !isSource.test(Partition.name(group(), own.get(0))));
    }

    static String refusal(String node, String group, String why) {
        return "%s cannot host the partitions of %s: %s".formatted(node, group, why);
    }

    /** Why this node must not take part in the creation of a placement table. */
    Optional<String> whyNotCreate() {
        Optional<RestoreMark> mark = mark();
        if (mark.isPresent()) return conflictWith(mark.get());
        if (stored.partitions().isEmpty()) return Optional.empty();
        return Optional.of(
                ("its database has %s, but the group has no placement table, and no restore has"
                                + " used this data directory. If the database was restored with"
                                + " another directory, start the node with that one. Otherwise %s")
                        .formatted(names(stored.partitions()), restoreAgain()));
    }

    private Optional<String> conflictWith(RestoreMark mark) {
        if (mark.backup().isEmpty()) {
            return Optional.of("its restore did not complete: run ringfence restore again");
        }
        if (mark.partitions() != count) {
            return Optional.of(otherCount("it was restored with", mark.partitions()));
        }
        if (!mark.voters().equals(List.copyOf(new TreeSet<>(voters)))) {
            return Optional.of(
                    ("it was restored with the voters %1$s, but is started with %2$s. Start it with"
                                    + " the voters %1$s, or restore again with other --voters")
                            .formatted(String.join(",", mark.voters()), String.join(",", voters)));
        }
        List<Integer> own = mark.partitionsOf(here());
        if (own.equals(stored.partitions())) return Optional.empty();
        return Optional.of(
                "it was restored with %s, but its database has %s. To correct that, %s"
                        .formatted(names(own), names(stored.partitions()), restoreAgain()));
    }

    /**
     * Why a table that exists is not the one that this node was restored for. A partition is
     * bootstrapped by all of its nodes, so none of this node's can be before it has run.
     */
    Optional<String> whyNotJoin(Placement table) {
        return mark().filter(mark -> mark.unused() && ranWithout(mark, table.rows()))
                .map(
                        mark ->
                                ("it was restored from the backup %s, but the other nodes run"
                                     + " partitions that are older than this restore. For a new"
                                     + " group from the backup, %s. To join the running group"
                                     + " instead, run that empty-replica only here, and start this"
                                     + " node again")
                                        .formatted(mark.backup(), restoreAgain()));
    }

    private boolean ranWithout(RestoreMark mark, List<Row> rows) {
        return rows.size() != mark.partitions()
                || mark.partitionsOf(here()).stream().map(rows::get).anyMatch(Row::bootstrapped)
                || rows.stream().anyMatch(row -> row.involves(here()) && row.bootstrapped());
    }

    private String otherCount(String source, int right) {
        return ("%1$s %2$d partitions, but it is started with %3$s. Start it with"
                        + " withPartitions(%2$d). With the starter, set"
                        + " ringfence.node.entity-partitions for entities, or else"
                        + " ringfence.node.partitions, to %2$d")
                .formatted(source, right, count == 0 ? "none" : count);
    }

    private String ifLeftOut() {
        return ". If the other nodes were restored with another number, this one was left out: "
                + restoreAgain();
    }

    private String restoreAgain() {
        return ("stop all nodes, run %s and the same on each node that has data of the group, and"
                        + " restore the backup on every initial node")
                .formatted(stored.place().emptyCommand());
    }

    private String names(List<Integer> partitions) {
        if (partitions.isEmpty()) return "no partition";
        return partitions.stream()
                .map(p -> Partition.name(group(), p))
                .collect(Collectors.joining(", "));
    }
}
