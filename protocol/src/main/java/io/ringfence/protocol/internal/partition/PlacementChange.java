package io.ringfence.protocol.internal.partition;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** A command to the placement table. Each can be repeated, and is checked against the table. */
public sealed interface PlacementChange {
    /** The changed table, with the same revision. */
    Placement on(Placement table);

    /** Changes nothing. */
    record Read() implements PlacementChange {
        @Override
        public Placement on(Placement table) {
            return table;
        }
    }

    /** A node offers to host replicas. The last initial node to agree creates the rows. */
    record Register(String node, String zone, Layout layout) implements PlacementChange {
        @Override
        public Placement on(Placement table) {
            boolean created = !table.rows().isEmpty();
            if (!created && !layout.voters().contains(node)) return table;
            if (created && table.refusal(node, layout).isPresent()) return table;
            Placement known = table.with(node, new Placement.Host(zone, table.isDraining(node)));
            if (created) return withKeys(known, known.rows(), List.of(layout));
            SortedMap<String, Layout> proposed = new TreeMap<>(table.proposed());
            proposed.put(node, layout);
            boolean agreed =
                    proposed.keySet().containsAll(layout.voters())
                            && proposed.values().stream()
                                    .allMatch(other -> layout.conflictWith(other).isEmpty());
            if (agreed) return withKeys(known, FirstRows.of(known, layout), proposed.values());
            return new Placement(
                    known.revision(), known.nodes(), List.of(), known.keys(), proposed, 0);
        }

        private static Placement withKeys(
                Placement table, List<Row> rows, Collection<Layout> layouts) {
            SortedMap<String, String> keys = new TreeMap<>(table.keys());
            layouts.forEach(each -> keys.putAll(each.keys()));
            return new Placement(
                    table.revision(), table.nodes(), rows, keys, new TreeMap<>(), table.pause());
        }
    }

    /** The node is no longer a member of the table's group. */
    record Forget(String node) implements PlacementChange {
        @Override
        public Placement on(Placement table) {
            if (table.replicasOn(node) > 0) return table;
            SortedMap<String, Placement.Host> fewer = new TreeMap<>(table.nodes());
            fewer.remove(node);
            return new Placement(
                    table.revision(),
                    fewer,
                    table.rows(),
                    table.keys(),
                    table.proposed(),
                    table.pause());
        }
    }

    /** An operator starts or cancels the draining of a node. */
    record Drain(String node, boolean draining) implements PlacementChange {
        @Override
        public Placement on(Placement table) {
            if (table.rows().isEmpty()) {
                throw new IllegalArgumentException(
                        "the partitions do not exist yet: start all initial nodes");
            }
            if (!table.nodes().containsKey(node)) {
                throw new IllegalArgumentException(
                        "there is no such node; the nodes are "
                                + String.join(", ", table.nodes().keySet()));
            }
            if (table.isDraining(node) == draining) return table;
            Placement next =
                    table.with(node, new Placement.Host(table.nodes().get(node).zone(), draining));
            if (draining) requireEnough(table, next);
            return next.with(
                    table.rows().stream()
                            .map(row -> row.with(row.move().filter(this::stays)))
                            .toList());
        }

        private boolean stays(Row.Move move) {
            return !(draining ? move.to() : move.from()).equals(node);
        }

        private void requireEnough(Placement table, Placement next) {
            int needed =
                    table.rows().stream()
                            .mapToInt(row -> table.planned(row).size())
                            .max()
                            .orElse(0);
            int left = next.hosts().size();
            if (left >= needed) return;
            throw new IllegalArgumentException(
                    "each partition needs "
                            + needed
                            + " nodes, and only "
                            + left
                            + " would be left without "
                            + node
                            + ": add a node first");
        }
    }

    /** The planner starts a move. A node receives one replica at a time. */
    record StartMove(int partition, Row.Move move) implements PlacementChange {
        @Override
        public Placement on(Placement table) {
            Row row = table.rows().get(partition);
            boolean valid =
                    row.bootstrapped()
                            && row.move().isEmpty()
                            && row.nodes().contains(move.from())
                            && !row.nodes().contains(move.to())
                            && table.nodes().containsKey(move.to())
                            && !table.isDraining(move.to())
                            && !Planner.isReceiving(table, move.to());
            return valid ? table.with(partition, row.with(Optional.of(move))) : table;
        }
    }

    /** The planner gives up a move. If the partition has completed it, its leader reports that. */
    record Withdraw(int partition, Row.Move move) implements PlacementChange {
        @Override
        public Placement on(Placement table) {
            Row row = table.rows().get(partition);
            return table.with(partition, row.with(row.move().filter(m -> !m.equals(move))));
        }
    }

    /** The planner evens out the preferred leaders. */
    record SpreadLeaders() implements PlacementChange {
        @Override
        public Placement on(Placement table) {
            return table.with(LeaderSpread.even(table.rows()));
        }
    }

    /** A partition's leader reports its committed voters, and with them the bootstrap. */
    record Report(int partition, List<String> voters, long epoch, long index)
            implements PlacementChange {
        @Override
        public Placement on(Placement table) {
            return table.with(
                    partition, table.rows().get(partition).reported(voters, epoch, index));
        }
    }

    /** An operator has made a replica the recovery source, so the row bootstraps again. */
    record Recover(int partition) implements PlacementChange {
        @Override
        public Placement on(Placement table) {
            Row row = table.rows().get(partition);
            return table.with(
                    partition,
                    new Row(row.nodes(), Optional.empty(), false, row.epoch(), row.index()));
        }
    }

    /** A backup pauses the delivery of messages. */
    record Pause() implements PlacementChange {
        @Override
        public Placement on(Placement table) {
            return new Placement(
                    table.revision(),
                    table.nodes(),
                    table.rows(),
                    table.keys(),
                    table.proposed(),
                    table.revision() + 1);
        }
    }

    /** Ends that pause, but no later one. */
    record Resume(long pause) implements PlacementChange {
        @Override
        public Placement on(Placement table) {
            if (table.pause() != pause) return table;
            return new Placement(
                    table.revision(),
                    table.nodes(),
                    table.rows(),
                    table.keys(),
                    table.proposed(),
                    0);
        }
    }
}
