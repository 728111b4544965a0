package io.ringfence.internal.partition;

import io.ringfence.protocol.partition.Placement;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The partitions as one node sees them.
 *
 * @param reports by node, also for nodes that are down
 * @param up the nodes that are reachable
 */
public record PartitionsView(Placement table, Map<String, NodeReport> reports, Set<String> up) {
    /** The replica on a node that is reachable. */
    public Optional<NodeReport.Replica> replica(String node, int partition) {
        return Optional.ofNullable(reports.get(node))
                .filter(report -> up.contains(node))
                .flatMap(report -> report.replica(partition));
    }

    /** The node whose leader serves in the highest epoch. */
    public Optional<String> leader(int partition) {
        ToLongFunction<String> epoch =
                node -> replica(node, partition).map(NodeReport.Replica::epoch).orElse(0L);
        return up.stream()
                .filter(node -> epoch.applyAsLong(node) > 0)
                .max(Comparator.comparingLong(epoch));
    }

    /** The epoch of the partition's leader; 0 without one. */
    long epoch(int partition) {
        return leader(partition)
                .flatMap(node -> replica(node, partition))
                .map(NodeReport.Replica::epoch)
                .orElse(0L);
    }

    /** The node's server for operators, without a trailing slash. */
    public Optional<String> url(String node) {
        return Optional.ofNullable(reports.get(node))
                .map(report -> report.url().replaceFirst("/$", ""))
                .filter(url -> !url.isEmpty());
    }

    /** The servers of the partition's voters that are reachable, that of its leader first. */
    public List<String> urls(int partition) {
        if (table.rows().isEmpty()) return List.of();
        return Stream.concat(
                        leader(partition).stream(), table.rows().get(partition).nodes().stream())
                .distinct()
                .filter(node -> replica(node, partition).isPresent())
                .flatMap(node -> url(node).stream())
                .toList();
    }

    public NodeReport.Backlog backlog(int partition) {
        return leader(partition)
                .flatMap(node -> replica(node, partition))
                .map(NodeReport.Replica::backlog)
                .orElse(NodeReport.Backlog.NONE);
    }

    boolean isReady(String node, int partition) {
        return replica(node, partition).filter(NodeReport.Replica::ready).isPresent();
    }

    /** The voters of the partition that are not ready. */
    public int missing(int partition) {
        return (int)
                table.rows().get(partition).nodes().stream()
                        .filter(node -> !isReady(node, partition))
                        .count();
    }

    public IntStream partitions() {
        return IntStream.range(0, table.rows().size());
    }

    public int leaderless() {
        return (int) partitions().filter(p -> leader(p).isEmpty()).count();
    }

    /** The partitions that lack a replica. */
    public int degraded() {
        return (int) partitions().filter(p -> missing(p) > 0).count();
    }

    public int moves() {
        return (int) table.rows().stream().filter(row -> row.move().isPresent()).count();
    }

    /** How many more nodes may fail, whichever they are, while all partitions serve. */
    public int tolerated() {
        return Math.max(
                0,
                partitions()
                        .map(p -> (table.rows().get(p).nodes().size() - 1) / 2 - missing(p))
                        .min()
                        .orElse(0));
    }

    /** The replicas that the table gives the node, or that the node has not deleted yet. */
    public int left(String node) {
        return (int)
                partitions()
                        .filter(
                                p ->
                                        table.rows().get(p).involves(node)
                                                || replica(node, p).isPresent())
                        .count();
    }

    boolean hasRoom(String node, int partition) {
        long needed =
                reports.values().stream().mapToLong(r -> r.heapBytes(partition)).max().orElse(0);
        return reports.containsKey(node) && reports.get(node).freeBytes() > needed;
    }

    /** Whether the node is full, or the replica that it receives has failed. */
    boolean cannotReceive(String node) {
        if (reports.containsKey(node) && reports.get(node).freeBytes() <= 0) return true;
        return partitions()
                .filter(p -> !table.rows().get(p).nodes().contains(node))
                .anyMatch(
                        p ->
                                replica(node, p)
                                        .filter(r -> r.role().equals(NodeReport.FAILED))
                                        .isPresent());
    }

    /** Whether all reachable nodes have stopped delivering messages for that pause. */
    boolean isQuiet(long pause) {
        return table.nodes().keySet().stream()
                .filter(up::contains)
                .allMatch(
                        node -> reports.containsKey(node) && reports.get(node).quietAt() == pause);
    }
}
