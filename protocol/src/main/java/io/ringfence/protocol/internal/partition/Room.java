package io.ringfence.protocol.internal.partition;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Estimates whether a node's heap has room for a replica (ADR 0070).
 *
 * @param heaps the last reports of the nodes that are reachable
 */
public record Room(Placement table, Map<String, Heap> heaps) {
    /** A state takes between one and about this many times the heap of its snapshot and its log. */
    private static final int EXPANSION = 4;

    /** A partition may grow by its size divided by this, until its move has completed. */
    private static final int GROWTH_DIVISOR = 4;

    /** The chunks of a snapshot on their way to the database. */
    private static final long RECEIVING_BYTES = 8 << 20;

    /**
     * What a node reports of its heap.
     *
     * @param freeBytes that it takes before the node is full
     * @param unmeasuredBytes the most that it has taken since those figures were measured
     * @param replicas by partition
     */
    public record Heap(
            long liveBytes, long freeBytes, long unmeasuredBytes, Map<Integer, Replica> replicas) {

        long bytes(int partition) {
            return replicas.containsKey(partition) ? replicas.get(partition).bytes() : 0;
        }

        boolean holds(int partition) {
            return replicas.containsKey(partition) && replicas.get(partition).votes();
        }

        /** The most that the partition can take, because the others take at least their size. */
        long bytesAtMost(int partition) {
            long all = replicas.values().stream().mapToLong(Replica::bytes).sum();
            return liveBytes - (all - bytes(partition));
        }

        /**
         * By default the buffers take 20 % of the heap, and a node is full at 70 %. The table and
         * the replicas, with one more, divide them.
         */
        long bufferBytes() {
            return (liveBytes + freeBytes) / 7 * 2 / (replicas.size() + 2);
        }
    }

    /**
     * @param bytes of its snapshot and its log
     * @param votes whether it is a voter, so that its state is in the heap
     */
    public record Replica(long bytes, boolean votes) {}

    /** A drain or a growth waits, and that node is the closest to having room. */
    public record Shortage(String node, long neededBytes, long freeBytes) {}

    private long bytes(int partition) {
        return heaps.values().stream().mapToLong(heap -> heap.bytes(partition)).max().orElse(0);
    }

    private long stateBytes(int partition) {
        long bytes = bytes(partition);
        long atMost =
                heaps.values().stream()
                        .filter(heap -> heap.holds(partition) && 2 * heap.bytes(partition) > bytes)
                        .mapToLong(heap -> heap.bytesAtMost(partition))
                        .min()
                        .orElse(Long.MAX_VALUE);
        return Math.max(bytes, Math.min(EXPANSION * bytes, atMost));
    }

    private long neededBytes(String node, int partition) {
        long state = stateBytes(partition);
        return state + state / GROWTH_DIVISOR + heaps.get(node).bufferBytes() + RECEIVING_BYTES;
    }

    /** A report may be older than the last move to its node. */
    private long freeBytes(String node) {
        Heap heap = heaps.get(node);
        return heap.freeBytes()
                - heap.unmeasuredBytes()
                - IntStream.range(0, table.rows().size())
                        .filter(p -> table.rows().get(p).nodes().contains(node) && !heap.holds(p))
                        .mapToLong(this::stateBytes)
                        .sum();
    }

    /** Whether a move of the partition to that node may start. */
    public boolean fits(String node, int partition) {
        return isKnown(partition)
                && heaps.containsKey(node)
                && neededBytes(node, partition) <= freeBytes(node);
    }

    private boolean isKnown(int partition) {
        return heaps.values().stream().anyMatch(heap -> heap.holds(partition));
    }

    /** Whether the rest of the replica that the node is receiving would make it full. */
    public boolean overflows(String node) {
        Heap heap = heaps.get(node);
        if (heap == null) return false;
        double restBytes =
                IntStream.range(0, table.rows().size())
                        .filter(p -> table.rows().get(p).isMovingTo(node) && bytes(p) > 0)
                        .mapToDouble(p -> stateBytes(p) * (1 - (double) heap.bytes(p) / bytes(p)))
                        .sum();
        return heap.freeBytes() <= restBytes;
    }

    /** Empty unless the partition has to grow or to leave a node, and too few nodes have room. */
    public Optional<Shortage> shortage(int partition) {
        Row row = table.rows().get(partition);
        int wanted = row.nodes().stream().anyMatch(table::isDraining) ? 1 : table.lacking(row);
        List<String> others =
                table.hosts().stream()
                        .filter(node -> heaps.containsKey(node) && !row.involves(node))
                        .toList();
        long fitting = others.stream().filter(node -> fits(node, partition)).count();
        if (row.move().isPresent() || !isKnown(partition) || fitting >= wanted) {
            return Optional.empty();
        }
        return others.stream()
                .filter(node -> !fits(node, partition))
                .map(node -> new Shortage(node, neededBytes(node, partition), freeBytes(node)))
                .min(Comparator.comparingLong(each -> each.neededBytes() - each.freeBytes()));
    }
}
