package io.ringfence.protocol.internal.partition;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The placement table: which nodes host which partition (ADR 0070). It is the state of a small
 * group that has a replica on every node.
 *
 * @param revision rises with each change
 * @param rows by partition; empty until all initial nodes have registered
 * @param keys the samples of {@link Layout#keys} that any node has registered
 * @param proposed the layout of each initial node, while there are no rows
 * @param pause the revision at which a backup has paused all messages; 0 while they flow
 */
public record Placement(
        long revision,
        SortedMap<String, Host> nodes,
        List<Row> rows,
        SortedMap<String, String> keys,
        SortedMap<String, Layout> proposed,
        long pause) {
    static final int REPLICAS = 3;

    public static final Placement EMPTY =
            new Placement(0, new TreeMap<>(), List.of(), new TreeMap<>(), new TreeMap<>(), 0);

    /**
     * A node that may host replicas.
     *
     * @param zone empty if the node shares its zone with no other
     */
    public record Host(String zone, boolean draining) {}

    public Placement {
        nodes = Collections.unmodifiableSortedMap(new TreeMap<>(nodes));
        rows = List.copyOf(rows);
        keys = Collections.unmodifiableSortedMap(new TreeMap<>(keys));
        proposed = Collections.unmodifiableSortedMap(new TreeMap<>(proposed));
    }

    /** Why a node with that layout must not host partitions. */
    public Optional<String> refusal(String node, Layout own) {
        if (!rows.isEmpty()) return own.conflictWith(rows.size(), keys);
        List<String> conflicts =
                proposed.entrySet().stream()
                        .filter(other -> !other.getKey().equals(node))
                        .flatMap(other -> own.conflictWith(other.getValue()).stream())
                        .toList();
        return 2 * conflicts.size() >= own.voters().size()
                ? conflicts.stream().findFirst()
                : Optional.empty();
    }

    /** Whether the table already knows all that a node would register. */
    public boolean knows(String node, String zone, Layout own) {
        if (!nodes.containsKey(node) || !nodes.get(node).zone().equals(zone)) return false;
        return rows.isEmpty()
                ? own.equals(proposed.get(node))
                : keys.entrySet().containsAll(own.keys().entrySet());
    }

    public boolean isDraining(String node) {
        return nodes.containsKey(node) && nodes.get(node).draining();
    }

    /** The nodes that are not draining. */
    public List<String> hosts() {
        return nodes.keySet().stream().filter(node -> !isDraining(node)).toList();
    }

    /**
     * How many replicas the row has yet to get. Two would stop with either node, so it takes three.
     */
    public int lacking(Row row) {
        return hosts().size() < REPLICAS ? 0 : Math.max(0, REPLICAS - row.nodes().size());
    }

    /**
     * Whether the row's move adds a replica, and keeps its source. The row does not record that, so
     * a leader of an earlier release makes it an ordinary move, which is harmless.
     */
    public boolean grows(Row row) {
        return lacking(row) > 0 && row.move().filter(m -> !isDraining(m.from())).isPresent();
    }

    /** The nodes of the row once its move has completed. */
    List<String> planned(Row row) {
        List<String> planned = new ArrayList<>(row.nodes());
        row.move().filter(move -> !grows(row)).ifPresent(move -> planned.remove(move.from()));
        row.move().ifPresent(move -> planned.add(move.to()));
        return planned;
    }

    /** The number of replicas that the node has or is receiving. */
    public int replicasOn(String node) {
        return (int) rows.stream().filter(row -> row.involves(node)).count();
    }

    /** Why the node cannot be removed from the cluster yet. */
    public Optional<String> whyNeeded(String node) {
        if (!nodes.containsKey(node)) return Optional.empty();
        if (!isDraining(node)) {
            return Optional.of(
                    node + " hosts partitions: empty it first with ringfence drain " + node);
        }
        int left = replicasOn(node);
        return left == 0
                ? Optional.empty()
                : Optional.of(node + " is still draining; replicas left: " + left);
    }

    /** How many of those nodes are in the zone of an earlier one. */
    int zoneConflicts(List<String> some) {
        List<String> zones = new ArrayList<>();
        int conflicts = 0;
        for (String node : some) {
            Host host = nodes.get(node);
            if (host == null || host.zone().isEmpty()) continue;
            if (zones.contains(host.zone())) conflicts++;
            zones.add(host.zone());
        }
        return conflicts;
    }

    /** How many of those nodes fail together with the zone of that node. */
    long inZoneOf(String node, List<String> some) {
        return some.stream()
                .filter(other -> other.equals(node) || zoneConflicts(List.of(node, other)) > 0)
                .count();
    }

    /** Whether a majority of those nodes remains after the loss of any one zone. */
    boolean survivesAnyZone(List<String> some) {
        return some.stream().allMatch(node -> 2 * inZoneOf(node, some) < some.size());
    }

    Placement with(String node, Host host) {
        SortedMap<String, Host> more = new TreeMap<>(nodes);
        more.put(node, host);
        return new Placement(revision, more, rows, keys, proposed, pause);
    }

    Placement with(int partition, Row row) {
        List<Row> changed = new ArrayList<>(rows);
        changed.set(partition, row);
        return with(changed);
    }

    Placement with(List<Row> other) {
        return new Placement(revision, nodes, other, keys, proposed, pause);
    }

    /**
     * The table after a change; this table if the change is outdated or was made before.
     *
     * @throws IllegalArgumentException with the reason, if an operator's request is invalid
     */
    public Placement after(PlacementChange change) {
        Placement next = change.on(this);
        if (next.equals(this)) return this;
        return new Placement(
                revision + 1, next.nodes, next.rows, next.keys, next.proposed, next.pause);
    }
}
