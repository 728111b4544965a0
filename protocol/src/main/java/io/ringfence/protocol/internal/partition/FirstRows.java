package io.ringfence.protocol.internal.partition;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The first placement, which follows from the number of partitions and the initial nodes. */
public final class FirstRows {
    private FirstRows() {}

    /** The first node of a partition. It does not depend on zones, so a restore can compute it. */
    public static String firstNode(int partition, Collection<String> voters) {
        return List.copyOf(new TreeSet<>(voters)).get(partition % voters.size());
    }

    static List<Row> of(Placement table, Layout layout) {
        List<List<String>> rows = new ArrayList<>();
        for (int p = 0; p < layout.partitions(); p++) {
            rows.add(new ArrayList<>(List.of(firstNode(p, layout.voters()))));
        }
        for (int replica = 1;
                replica < Math.min(Placement.REPLICAS, layout.voters().size());
                replica++) {
            for (List<String> row : rows) row.add(next(table, layout.voters(), rows, row));
        }
        return rows.stream().map(row -> new Row(row, Optional.empty(), false, 0, 0)).toList();
    }

    /**
     * Prefers another zone, then an emptier node, then one that backs up this leader less often.
     */
    private static String next(
            Placement table, List<String> nodes, List<List<String>> rows, List<String> row) {
        String first = row.get(0);
        Comparator<String> order =
                Comparator.<String>comparingInt(
                                node ->
                                        table.zoneConflicts(
                                                Stream.concat(row.stream(), Stream.of(node))
                                                        .toList()))
                        .thenComparingLong(
                                node -> rows.stream().filter(r -> r.contains(node)).count())
                        .thenComparingLong(
                                node ->
                                        rows.stream()
                                                .filter(
                                                        r ->
                                                                r.get(0).equals(first)
                                                                        && r.contains(node))
                                                .count())
                        .thenComparingInt(
                                node ->
                                        Math.floorMod(
                                                nodes.indexOf(node) - nodes.indexOf(first),
                                                nodes.size()));
        return nodes.stream().filter(node -> !row.contains(node)).min(order).orElseThrow();
    }
}
