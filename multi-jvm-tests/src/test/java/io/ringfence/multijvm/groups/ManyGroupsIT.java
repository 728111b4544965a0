package io.ringfence.multijvm.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.groups.ManyGroupsNode.Seen;
import io.ringfence.multijvm.harness.Await;
import io.ringfence.multijvm.harness.ClusterPlan;
import io.ringfence.multijvm.harness.Login;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.ProcessSet;
import io.ringfence.multijvm.harness.Report;
import io.ringfence.multijvm.harness.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An application with three nodes and many groups, each with a replica on every node. */
class ManyGroupsIT {
    private static final Path DIRECTORY =
            Path.of("target", "multi-jvm", "many-groups").toAbsolutePath();

    /** The JVMs and their databases start at once, however few CPUs there are. */
    private static final Duration START = TestCluster.FORMING;

    private static final Duration EVEN_TARGET = Duration.ofSeconds(10);

    private static final Duration FIFTY_TARGET = Duration.ofSeconds(60);

    /** The longest gap between the writes of a group whose leader survived. */
    private static final Duration GAP_TARGET = Duration.ofSeconds(1);

    /** The pause between writes, per group and node. */
    private static final long PAUSE_MILLIS = 200;

    private static final String[] PATIENT = ClusterPlan.patientSettings().toArray(String[]::new);

    /** The number of writes that shows that a group makes progress. */
    private static final long FURTHER = 10;

    private static final String SESSIONS =
            "SELECT pid FROM pg_stat_activity WHERE datname = current_database() AND pid <>"
                    + " pg_backend_pid()";

    private List<ManyGroupsNode> nodes = List.of();

    @BeforeEach
    void prepare() {
        ProcessSet.below(DIRECTORY).end();
        TestCluster.delete(DIRECTORY);
        List<Node> places = Stream.of("r1", "r2", "r3").map(r -> new Node(r, DIRECTORY)).toList();
        nodes = places.stream().map(place -> new ManyGroupsNode(place, places)).toList();
    }

    @AfterEach
    void end() {
        ProcessSet.below(DIRECTORY).end();
        nodes.forEach(node -> TestCluster.delete(node.place().dataDirectory()));
    }

    private void start(int groups, long pauseMillis, String... settings) {
        nodes.forEach(node -> node.start(groups, pauseMillis, settings));
        await(
                "all groups serve",
                START,
                () -> nodes.stream().allMatch(node -> serves(node, groups)));
    }

    private static boolean serves(ManyGroupsNode node, int groups) {
        Map<String, Seen> seen = node.groups();
        return seen.size() == groups && seen.values().stream().allMatch(g -> g.writes() > 0);
    }

    private void await(String what, Duration atMost, BooleanSupplier condition) {
        Await.until(what, atMost, condition, this::describe);
    }

    private String describe() {
        return nodes.stream()
                .filter(node -> node.place().isRunning())
                .map(node -> node.groups() + "\n" + node.place().process().lastLines(15))
                .collect(Collectors.joining("\n"));
    }

    /** The number of leaders per node, as the given node reports it. */
    private static Map<String, Long> leaders(ManyGroupsNode node) {
        return node.groups().values().stream()
                .collect(Collectors.groupingBy(Seen::leader, TreeMap::new, Collectors.counting()));
    }

    private void awaitEven(ManyGroupsNode asked, long each) {
        long begun = System.nanoTime();
        Map<String, Long> even = Map.of("r1", each, "r2", each, "r3", each);
        await("each node has as many leaders", START, () -> leaders(asked).equals(even));
        Report.time("leaders are even", Duration.ofNanos(System.nanoTime() - begun), EVEN_TARGET);
    }

    @Test
    @DisplayName("G6 12 groups: each node has 4 leaders, and a killed one stops only those")
    void aKilledNodeStopsOnlyWhatItLed() {
        start(12, PAUSE_MILLIS, PATIENT);
        ManyGroupsNode killed = nodes.get(2);
        ManyGroupsNode witness = nodes.get(1);
        awaitEven(witness, 4);
        awaitWrites(witness, FURTHER);
        Map<String, Seen> before = witness.groups();
        killed.place().kill();
        await("no group is led there", START, () -> !leaders(witness).containsKey("r3"));
        Map<String, Seen> after = witness.groups();
        long longest =
                before.entrySet().stream()
                        .filter(group -> !group.getValue().leader().equals("r3"))
                        .mapToLong(group -> after.get(group.getKey()).gapMillis())
                        .max()
                        .orElseThrow();
        Report.time("longest gap of what others led", Duration.ofMillis(longest), GAP_TARGET);
        awaitWrites(witness, FURTHER);
        killed.start(12, PAUSE_MILLIS, PATIENT);
        await("it serves again", START, () -> serves(killed, 12));
        awaitEven(witness, 4);
    }

    @Test
    @DisplayName(
            "G8 the journal of one group is damaged: the other groups on that node keep serving")
    void aDamagedJournalHarmsItsOwnGroupOnly() {
        start(4, PAUSE_MILLIS);
        ManyGroupsNode damaged = nodes.get(1);
        awaitWrites(damaged, FURTHER);
        // On a busy machine a node may need several attempts to join at first.
        long joinings = damaged.place().joinings();
        Login database = Login.to(damaged.place());
        String its = "'ringfence|g02|r2'";
        database.run("UPDATE event_journal SET event_payload = 'x' WHERE persistence_id = " + its);
        // A replica reads its journal again after a write that failed.
        database.run(
                "ALTER TABLE event_journal ADD CHECK (persistence_id <> " + its + ") NOT VALID");
        awaitDamageFound(damaged);
        Map<String, Seen> others = new TreeMap<>(damaged.groups());
        others.remove("g02");
        assertThat(others).hasSize(3);
        long longest = others.values().stream().mapToLong(Seen::gapMillis).max().orElseThrow();
        Report.time("longest gap of the other groups", Duration.ofMillis(longest), GAP_TARGET);
        awaitWrites(damaged, FURTHER);

        damaged.place().kill();
        damaged.start(4, PAUSE_MILLIS);
        await("all groups serve there", START, () -> serves(damaged, 4));
        awaitWrites(damaged, FURTHER);
        assertThat(damaged.groups().get("g02").leader()).isNotEqualTo("r2");
        assertThat(damaged.place().joinings()).isEqualTo(joinings);
    }

    private void awaitDamageFound(ManyGroupsNode node) {
        await(
                "the damage was found, and the node goes on",
                START,
                () ->
                        node.place().process().output().stream()
                                .anyMatch(
                                        line ->
                                                line.contains(
                                                        "continues without r2 of group g02")));
    }

    /** Waits until each group has completed that many more writes through the node. */
    private void awaitWrites(ManyGroupsNode node, long more) {
        Map<String, Seen> before = node.groups();
        assertThat(before).isNotEmpty();
        await("each group takes writes", START, () -> wrote(more, before, node.groups()));
    }

    private static boolean wrote(long more, Map<String, Seen> before, Map<String, Seen> now) {
        return now.keySet().equals(before.keySet())
                && now.keySet().stream()
                        .allMatch(g -> now.get(g).writes() >= before.get(g).writes() + more);
    }

    @Test
    @Tag("release")
    @DisplayName("G7 50 groups with default settings serve, with 8 connections a node")
    void fiftyGroupsServe() {
        long begun = System.nanoTime();
        start(50, 1_000);
        Duration took = Duration.ofNanos(System.nanoTime() - begun);
        Report.time("50 groups serve", took, FIFTY_TARGET);
        for (ManyGroupsNode node : nodes) {
            List<String> sessions = Login.to(node.place()).column(SESSIONS);
            assertThat(sessions).hasSizeLessThanOrEqualTo(8);
        }
    }
}
