package io.ringfence.protocol.internal.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.MemberChange;
import io.ringfence.protocol.Members;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The placement that results when every planned move completes. */
class PlannerTest {
    private Layout layout;
    private Placement table = Placement.EMPTY;
    private final Set<String> up = new TreeSet<>();
    private final Set<String> full = new TreeSet<>();
    private int zones;
    private long index;

    private void create(int partitions, int nodes) {
        layout =
                new Layout(
                        partitions,
                        IntStream.range(0, nodes).mapToObj(n -> "r" + n).toList(),
                        new TreeMap<>(),
                        "");
        IntStream.range(0, nodes).forEach(this::register);
        IntStream.range(0, partitions).forEach(p -> report(p, table.rows().get(p).nodes()));
    }

    private void register(int node) {
        up.add("r" + node);
        table =
                table.after(
                        new PlacementChange.Register(
                                "r" + node, zones == 0 ? "" : "z" + node % zones, layout));
    }

    private void report(int partition, List<String> voters) {
        table = table.after(new PlacementChange.Report(partition, voters, 1, ++index));
    }

    private Optional<PlacementChange> next() {
        return new Planner(table, up, Set.of(), (node, p) -> !full.contains(node)).next();
    }

    /** Returns the number of moves. */
    private int settle() {
        int moves = 0;
        do {
            for (int p = 0; p < table.rows().size(); p++) {
                if (table.rows().get(p).move().isEmpty()) continue;
                report(p, table.planned(table.rows().get(p)));
                moves++;
            }
            for (var change = next(); change.isPresent(); change = next()) {
                table = table.after(change.get());
            }
            assertThat(moves).isLessThan(1_000);
        } while (table.rows().stream().anyMatch(row -> row.move().isPresent()));
        return moves;
    }

    private void assertEven() {
        List<String> hosts =
                table.nodes().keySet().stream().filter(node -> !table.isDraining(node)).toList();
        assertEven(hosts.stream().mapToInt(table::replicasOn), 3 * table.rows().size());
        assertEven(
                hosts.stream()
                        .mapToInt(
                                node ->
                                        (int)
                                                table.rows().stream()
                                                        .filter(
                                                                row ->
                                                                        row.nodes()
                                                                                .get(0)
                                                                                .equals(node))
                                                        .count()),
                table.rows().size());
        assertThat(table.rows()).allMatch(row -> table.zoneConflicts(row.nodes()) == 0);
    }

    private static void assertEven(IntStream counts, int total) {
        IntSummaryStatistics all = counts.summaryStatistics();
        assertThat(all.getSum()).isEqualTo(total);
        assertThat(all.getMax() - all.getMin()).isLessThanOrEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource({"48, 6, 0, 0", "48, 6, 3, 0", "24, 5, 0, 0", "64, 24, 3, 0", "64, 24, 4, 2"})
    void theFirstPlacementNeedsHardlyAnyMovesToBeEven(
            int partitions, int nodes, int zones, int moves) {
        this.zones = zones;
        create(partitions, nodes);

        assertThat(settle()).isEqualTo(moves);
        assertEven();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 3})
    void newNodesGetTheirShareAndNoReplicaMovesTwice(int zones) {
        this.zones = zones;
        create(24, 3);
        IntStream.range(3, 6).forEach(this::register);

        assertThat(settle()).isEqualTo(36);
        assertEven();
    }

    @Test
    void aDeadNodeIsReplacedOnlyOnceItIsDrained() {
        create(24, 6);
        up.remove("r2");
        assertThat(settle()).isZero();

        table = table.after(new PlacementChange.Drain("r2", true));

        assertThat(settle()).isGreaterThanOrEqualTo(12);
        assertEven();
        assertThat(table.whyNeeded("r2")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"1, 3, 0, 24", "2, 3, 0, 12", "1, 6, 3, 34"})
    void partitionsGrowToThreeReplicas(int first, int nodes, int zones, int movesMax) {
        this.zones = zones;
        create(12, first);
        IntStream.range(first, nodes).forEach(this::register);

        assertThat(settle()).isLessThanOrEqualTo(movesMax);
        assertEven();
    }

    @Test
    void aSecondReplicaIsAddedOnlyIfAThirdCanFollow() {
        create(4, 1);
        register(1);
        settle();
        assertThat(table.rows()).allMatch(row -> row.nodes().size() == 1);

        register(2);
        full.add("r2");
        assertThat(settle()).isZero();
    }

    @Test
    void aLeaderAddsTheReplicaOfAGrowthAndReplacesThatOfADrain() {
        Row.Move move = new Row.Move("r1", "r2");
        table = Tables.of("- - - -", "r1").after(new PlacementChange.StartMove(0, move));
        Row row = table.rows().get(0);
        Members alone = Tables.members(Tables.of("-"), List.of("r1"));
        Members withLearner = Tables.members(Tables.of("- -"), List.of("r1"));

        assertThat(MoveRules.change(table, row, alone)).contains(MemberChange.add("r2"));
        assertThat(MoveRules.change(table, row, withLearner)).contains(MemberChange.promote("r2"));
        table = table.after(new PlacementChange.Drain("r1", true));
        assertThat(MoveRules.change(table, row, alone)).contains(MemberChange.replace("r1", "r2"));
    }

    @Test
    void aFullNodeGetsNothing() {
        create(12, 3);
        register(3);
        full.add("r3");

        assertThat(settle()).isZero();
    }

    @Test
    void cancellingWithdrawsTheMovesAndFillsTheNodeAgain() {
        create(12, 4);
        table = table.after(new PlacementChange.Drain("r0", true));
        table = table.after(next().orElseThrow());
        assertThat(table.rows()).anyMatch(row -> row.move().isPresent());
        assertThat(table.after(new PlacementChange.Drain("r0", false)).rows())
                .noneMatch(row -> row.move().isPresent());
        settle();

        table = table.after(new PlacementChange.Drain("r0", false));

        assertThat(settle()).isEqualTo(9);
        assertEven();
    }

    @Test
    void initialNodesThatWereRestoredFromDifferentBackupsGetNoPartitions() {
        List<String> voters = List.of("r0", "r1", "r2");
        Layout restored = new Layout(4, voters, new TreeMap<>(), "b1");
        Layout empty = new Layout(4, voters, new TreeMap<>(), "");
        for (String node : voters) {
            table =
                    table.after(
                            new PlacementChange.Register(
                                    node, "", node.equals("r2") ? empty : restored));
        }

        assertThat(table.rows()).isEmpty();
        assertThat(table.refusal("r0", restored)).isEmpty();
        assertThat(table.refusal("r2", empty))
                .get()
                .asString()
                .contains("restore the same backup on every initial node");
    }
}
