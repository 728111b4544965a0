package io.ringfence.protocol.internal.partition;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Chooses the preferred leaders so that all nodes lead about equally many partitions. */
final class LeaderSpread {
    private LeaderSpread() {}

    /** Changes nothing in rows that are even already. */
    static List<Row> even(List<Row> given) {
        List<Row> rows = new ArrayList<>(given);
        SortedSet<String> nodes = new TreeSet<>();
        rows.forEach(row -> nodes.addAll(row.nodes()));
        boolean shifted = true;
        while (shifted) {
            shifted = false;
            for (String node : nodes) shifted |= shiftFrom(rows, node);
        }
        return rows;
    }

    /**
     * Passes one leader to a node that has at least two fewer. Nodes that share no partition pass
     * it along a chain of others, which a breadth-first search finds.
     */
    private static boolean shiftFrom(List<Row> rows, String busy) {
        SortedMap<String, Integer> reachedBy = new TreeMap<>();
        List<String> queue = new ArrayList<>(List.of(busy));
        for (int next = 0; next < queue.size(); next++) {
            String node = queue.get(next);
            if (leaders(rows, node) + 2 <= leaders(rows, busy)) {
                shift(rows, reachedBy, node);
                return true;
            }
            for (int p = 0; p < rows.size(); p++) {
                if (!rows.get(p).nodes().get(0).equals(node)) continue;
                for (String other : rows.get(p).nodes()) {
                    if (queue.contains(other)) continue;
                    queue.add(other);
                    reachedBy.put(other, p);
                }
            }
        }
        return false;
    }

    private static void shift(List<Row> rows, SortedMap<String, Integer> reachedBy, String to) {
        Integer partition = reachedBy.get(to);
        if (partition == null) return;
        Row row = rows.get(partition);
        rows.set(partition, row.ledBy(to));
        shift(rows, reachedBy, row.nodes().get(0));
    }

    private static long leaders(List<Row> rows, String node) {
        return rows.stream().filter(row -> row.nodes().get(0).equals(node)).count();
    }
}
