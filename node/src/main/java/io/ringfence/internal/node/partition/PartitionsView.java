package io.ringfence.internal.node.partition;

import io.ringfence.protocol.internal.partition.Placement;
import io.ringfence.protocol.internal.partition.ReadinessRules;
import io.ringfence.protocol.internal.partition.Room;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The partitions as one node sees them.
 *
 * @param reports the last of each node, also if its process has ended: see {@link #report}
 * @param up the nodes that are reachable
 * @param outdated the nodes whose last report is from a process that no longer runs
 */
public record PartitionsView(
        Placement table, Map<String, NodeReport> reports, Set<String> up, Set<String> outdated) {
    /** The report of the process that runs on a reachable node. */
    public Optional<NodeReport> report(String node) {
        return Optional.ofNullable(reports.get(node))
                .filter(report -> up.contains(node) && !outdated.contains(node));
    }

    /** The replica on a node that is reachable. */
    public Optional<NodeReport.Replica> replica(String node, int partition) {
        return report(node).flatMap(report -> report.replica(partition));
    }

    /** This view without the reports of nodes that have not responded when they were asked. */
    public PartitionsView withoutReportsOf(Collection<String> silent) {
        Set<String> more = new HashSet<>(outdated);
        more.addAll(silent);
        return new PartitionsView(table, reports, up, more);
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

    public boolean isFrozen(int partition) {
        return leader(partition)
                .flatMap(node -> replica(node, partition))
                .filter(NodeReport.Replica::frozen)
                .isPresent();
    }

    /** Whether a reachable node has a replica of the partition that it is not deleting. */
    public boolean runs(String node, int partition) {
        return replica(node, partition)
                .filter(r -> !r.role().equals(NodeReport.DELETING))
                .isPresent();
    }

    public boolean isReady(String node, int partition) {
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
        return (int)
                partitions()
                        .filter(p -> missing(p) + table.lacking(table.rows().get(p)) > 0)
                        .count();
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

    /** The partitions that have yet to grow to three replicas. */
    public int growing() {
        return (int) table.rows().stream().filter(row -> table.lacking(row) > 0).count();
    }

    public Room room() {
        Map<String, Room.Heap> heaps = new TreeMap<>();
        up.forEach(node -> report(node).ifPresent(report -> heaps.put(node, report.heap())));
        return new Room(table, heaps);
    }

    /** The number of partitions whose drain or growth waits for room. */
    public int waitingForRoom() {
        Room room = room();
        return (int) partitions().filter(p -> room.shortage(p).isPresent()).count();
    }

    /**
     * Whether a move waits for room on the node, or by the size that it has there as the leader.
     */
    boolean waitsOnHeapOf(String node) {
        Room room = room();
        return partitions()
                .anyMatch(
                        p ->
                                room.shortage(p)
                                        .filter(
                                                s ->
                                                        s.node().equals(node)
                                                                || leader(p)
                                                                        .equals(Optional.of(node)))
                                        .isPresent());
    }

    /** A node that has just come may not have reported yet. */
    ReadinessRules.State state(String node, int partition) {
        return replica(node, partition)
                .map(NodeReport.Replica::state)
                .orElse(
                        up.contains(node)
                                ? ReadinessRules.State.WAITING
                                : ReadinessRules.State.UNFIT);
    }

    /** Whether the node is about to be full, or the replica that it receives has failed. */
    boolean cannotReceive(String node) {
        if (room().overflows(node)) return true;
        return partitions()
                .filter(p -> !table.rows().get(p).nodes().contains(node))
                .anyMatch(
                        p ->
                                replica(node, p)
                                        .filter(r -> r.role().equals(NodeReport.FAILED))
                                        .isPresent());
    }

    /** The reachable nodes that have not stopped delivering messages for that pause. */
    public List<String> notQuiet(long pause) {
        return table.nodes().keySet().stream()
                .filter(up::contains)
                .filter(node -> report(node).filter(r -> r.quietAt() == pause).isEmpty())
                .toList();
    }
}
