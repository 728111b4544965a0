package io.ringfence.protocol.internal.partition;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;

/**
 * Chooses the next change of the placement. It empties draining nodes, gives each partition three
 * replicas, separates replicas that share a zone, evens out the replicas, and then the leaders. Its
 * input may be stale, because the table checks each change, and no move loses data.
 *
 * @param up the nodes that are reachable
 * @param lost the nodes that cannot complete a move
 * @param hasRoom whether a node's heap has room for a replica of a partition
 */
public record Planner(
        Placement table, Set<String> up, Set<String> lost, BiPredicate<String, Integer> hasRoom) {
    /** A possible move, with the zone conflicts that it adds, and the replicas of both nodes. */
    private record Option(
            int partition, Row.Move move, int conflicts, int source, int target, boolean leads) {}

    private static final Comparator<Option> BEST =
            Comparator.comparingInt(Option::conflicts)
                    .thenComparingInt(Option::target)
                    .thenComparingInt(option -> -option.source())
                    .thenComparing(Option::leads);

    /** Empty if nothing can be improved now. */
    public Optional<PlacementChange> next() {
        SortedMap<String, Integer> counts = new TreeMap<>();
        table.nodes().keySet().forEach(node -> counts.put(node, 0));
        table.rows()
                .forEach(row -> table.planned(row).forEach(n -> counts.merge(n, 1, Integer::sum)));
        List<Option> options = options(counts);
        return withdrawal()
                .or(() -> start(forDraining(options)))
                .or(() -> start(forGrowth(options, 1)))
                .or(() -> start(forGrowth(options, 2)))
                .or(() -> start(options.stream().filter(o -> isSound(o) && o.conflicts() < 0)))
                .or(() -> start(forBalance(options, counts)))
                .or(this::spread);
    }

    private Optional<PlacementChange> withdrawal() {
        for (int p = 0; p < table.rows().size(); p++) {
            Optional<Row.Move> move = table.rows().get(p).move().filter(m -> lost.contains(m.to()));
            if (move.isPresent()) return Optional.of(new PlacementChange.Withdraw(p, move.get()));
        }
        return Optional.empty();
    }

    private List<Option> options(SortedMap<String, Integer> counts) {
        List<Option> options = new ArrayList<>();
        for (int p = 0; p < table.rows().size(); p++) {
            Row row = table.rows().get(p);
            long reachable = row.nodes().stream().filter(up::contains).count();
            if (!row.bootstrapped()
                    || row.move().isPresent()
                    || 2 * reachable <= row.nodes().size()) continue;
            for (String to : table.nodes().keySet()) {
                if (!isTarget(to) || row.involves(to) || !hasRoom.test(to, p)) continue;
                for (String from : row.nodes()) {
                    options.add(option(p, new Row.Move(from, to), counts));
                }
            }
        }
        return options;
    }

    private boolean isTarget(String node) {
        return up.contains(node) && !lost.contains(node) && !table.isDraining(node);
    }

    private Option option(int partition, Row.Move move, SortedMap<String, Integer> counts) {
        Row row = table.rows().get(partition);
        int conflicts =
                table.zoneConflicts(table.planned(row.with(Optional.of(move))))
                        - table.zoneConflicts(row.nodes());
        return new Option(
                partition,
                move,
                conflicts,
                counts.get(move.from()),
                counts.get(move.to()),
                row.nodes().get(0).equals(move.from()));
    }

    private Stream<Option> forDraining(List<Option> options) {
        return bestOfEach(options.stream().filter(o -> table.isDraining(o.move().from())));
    }

    /** Two replicas stop with either node, so a second is added only if a third can follow. */
    private Stream<Option> forGrowth(List<Option> options, int lacking) {
        int[] choices = new int[table.rows().size()];
        options.forEach(option -> choices[option.partition()]++);
        return bestOfEach(
                options.stream()
                        .filter(o -> table.lacking(row(o)) == lacking && isSteady(row(o)))
                        .filter(o -> choices[o.partition()] >= lacking));
    }

    private Row row(Option option) {
        return table.rows().get(option.partition());
    }

    /** Each replica waits for its best node, or it would have to move a second time. */
    private static Stream<Option> bestOfEach(Stream<Option> options) {
        SortedMap<Integer, Option> best = new TreeMap<>();
        options.forEach(each -> best.merge(each.partition(), each, BinaryOperator.minBy(BEST)));
        return best.values().stream();
    }

    /** A node that is not below the average waits while an emptier node is being filled. */
    private Stream<Option> forBalance(List<Option> options, Map<String, Integer> counts) {
        List<String> targets = table.nodes().keySet().stream().filter(this::isTarget).toList();
        int replicas = targets.stream().mapToInt(counts::get).sum();
        int filling =
                targets.stream()
                        .filter(node -> isReceiving(table, node))
                        .mapToInt(counts::get)
                        .min()
                        .orElse(Integer.MAX_VALUE);
        return options.stream()
                .filter(o -> isSound(o) && o.conflicts() <= 0 && o.source() >= o.target() + 2)
                .filter(o -> o.target() <= filling || o.target() * targets.size() < replicas);
    }

    /** A partition that lacks a replica, or that has one to give up, moves nothing else. */
    private boolean isSound(Option option) {
        return table.lacking(row(option)) == 0 && isSteady(row(option));
    }

    private boolean isSteady(Row row) {
        return row.nodes().stream().allMatch(node -> up.contains(node) && !table.isDraining(node));
    }

    private Optional<PlacementChange> start(Stream<Option> options) {
        return options.filter(option -> !isReceiving(table, option.move().to()))
                .min(BEST)
                .map(option -> new PlacementChange.StartMove(option.partition(), option.move()));
    }

    static boolean isReceiving(Placement table, String node) {
        return table.rows().stream().anyMatch(row -> row.isMovingTo(node));
    }

    private Optional<PlacementChange> spread() {
        boolean moves = table.rows().stream().anyMatch(row -> row.move().isPresent());
        if (moves || LeaderSpread.even(table.rows()).equals(table.rows())) return Optional.empty();
        return Optional.of(new PlacementChange.SpreadLeaders());
    }
}
