package io.ringfence.protocol.internal.leader;

import io.ringfence.protocol.ReplicaId;
import java.util.Collection;
import java.util.Comparator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Rebalances the leaders of several groups across the nodes. Each node decides locally. Only the
 * node with the most leaders transfers one, one at a time, to the node with the fewest.
 */
public final class Balance {
    /** A difference of one is tolerated, or a leader would move back and forth. */
    private static final int DIFFERENCE_MAX = 1;

    /** Transfers the leadership of {@code group} to the node of replica {@code to}. */
    public record Move(String group, ReplicaId to) {}

    private Balance() {}

    /**
     * @param leaders the replica on the leader's node, for each group
     * @param nodes the replicas whose nodes can lead
     * @param last the group whose transfer was attempted last; the other groups go first
     * @return empty if this node keeps its leaders
     */
    public static Optional<Move> next(
            ReplicaId here,
            SortedMap<String, ReplicaId> leaders,
            Collection<ReplicaId> nodes,
            String last) {
        if (isEven(leaders, nodes)) return Optional.empty();
        SortedMap<ReplicaId, Integer> counts = counts(leaders, nodes);
        if (!here.equals(most(counts))) return Optional.empty();
        NavigableMap<String, ReplicaId> own = new TreeMap<>(leaders);
        own.values().removeIf(node -> !node.equals(here));
        String next = Optional.ofNullable(own.higherKey(last)).orElseGet(own::firstKey);
        return Optional.of(new Move(next, fewest(counts, nodes)));
    }

    /** Whether the leaders are spread evenly enough that no transfer is needed. */
    public static boolean isEven(
            SortedMap<String, ReplicaId> leaders, Collection<ReplicaId> nodes) {
        SortedMap<ReplicaId, Integer> counts = counts(leaders, nodes);
        if (nodes.isEmpty()) return true;
        return counts.get(most(counts)) - counts.get(fewest(counts, nodes)) <= DIFFERENCE_MAX;
    }

    private static SortedMap<ReplicaId, Integer> counts(
            SortedMap<String, ReplicaId> leaders, Collection<ReplicaId> nodes) {
        SortedMap<ReplicaId, Integer> counts = new TreeMap<>();
        nodes.forEach(node -> counts.put(node, 0));
        leaders.values().forEach(node -> counts.merge(node, 1, Integer::sum));
        return counts;
    }

    private static ReplicaId fewest(Map<ReplicaId, Integer> counts, Collection<ReplicaId> nodes) {
        return nodes.stream()
                .min(
                        Comparator.<ReplicaId, Integer>comparing(counts::get)
                                .thenComparing(Comparator.naturalOrder()))
                .orElseThrow();
    }

    /** Ties go to the lowest replica id. */
    private static ReplicaId most(Map<ReplicaId, Integer> counts) {
        return counts.entrySet().stream()
                .max(
                        Map.Entry.<ReplicaId, Integer>comparingByValue()
                                .thenComparing(Map.Entry.comparingByKey(Comparator.reverseOrder())))
                .orElseThrow()
                .getKey();
    }
}
