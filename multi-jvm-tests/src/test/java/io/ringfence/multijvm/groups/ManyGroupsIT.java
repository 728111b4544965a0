package io.ringfence.multijvm.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.Application;
import io.ringfence.multijvm.harness.ClusterPlan;
import io.ringfence.multijvm.harness.Login;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.Report;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.sample.ManyGroups;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An application with three nodes and many groups, each with a replica on every node. */
@Tag("release")
class ManyGroupsIT {
    private static final Duration EVEN_TARGET = Duration.ofSeconds(10);

    private static final Duration FIFTY_TARGET = Duration.ofSeconds(60);

    /** The longest gap between the writes of a group whose leader survived. */
    private static final Duration GAP_TARGET = Duration.ofSeconds(1);

    private static final int GROUPS = 12;

    /** The node that measures the gaps, and the pause between its writes to each group. */
    private static final String WITNESS = "r2";

    private static final long WITNESS_PAUSE_MILLIS = 400;

    /** The pause at the other nodes, which only have to show that they serve. */
    private static final long PAUSE_MILLIS = 4_000;

    /** The number of writes that shows that a group makes progress. */
    private static final long FURTHER = 3;

    private static final String SESSIONS =
            "SELECT pid FROM pg_stat_activity WHERE datname = current_database() AND pid <>"
                    + " pg_backend_pid()";

    /**
     * One group as a node sees it.
     *
     * @param leader the replica on the leader's node; {@code -} without a leader
     * @param writes completed by this node since its start
     * @param gapMillis the longest time without a write since the last poll
     */
    private record Seen(String leader, long writes, long gapMillis) {}

    private TestCluster cluster;
    private int groups;

    @AfterEach
    void end() {
        if (cluster != null) cluster.close();
    }

    private void start(ClusterPlan plan, int count) {
        cluster = TestCluster.prepare(plan);
        groups = count;
        start(cluster.nodes());
    }

    private void start(List<Node> nodes) {
        for (Node node : nodes) {
            long pause = node.replica().equals(WITNESS) ? WITNESS_PAUSE_MILLIS : PAUSE_MILLIS;
            cluster.start(
                    node.replica(),
                    Application.of(
                            ManyGroups.class, n -> List.of(n.dataDirectory(), groups, pause)));
        }
        for (Node node : nodes) {
            cluster.await(
                    "all groups serve at " + node.replica(),
                    () ->
                            groups(node).values().stream().filter(g -> g.writes() > 0).count()
                                    == groups);
        }
    }

    private static Map<String, Seen> groups(Node node) {
        Map<String, Seen> groups = new TreeMap<>();
        for (String word : node.process().ask("q").split(" ", -1)) {
            String[] parts = word.split("[=:]", -1);
            groups.put(
                    parts[0],
                    new Seen(parts[1], Long.parseLong(parts[2]), Long.parseLong(parts[3])));
        }
        return groups;
    }

    /** The number of leaders per node, as the given node reports it. */
    private static Map<String, Long> leaders(Node node) {
        return groups(node).values().stream()
                .collect(Collectors.groupingBy(Seen::leader, TreeMap::new, Collectors.counting()));
    }

    private void awaitEven(Node asked) {
        long begun = System.nanoTime();
        Map<String, Long> even = Map.of("r1", GROUPS / 3L, "r2", GROUPS / 3L, "r3", GROUPS / 3L);
        cluster.await("each node has as many leaders", () -> leaders(asked).equals(even));
        Report.time("leaders are even", Duration.ofNanos(System.nanoTime() - begun), EVEN_TARGET);
    }

    @Test
    @DisplayName(
            "G6 G8 12 groups: each node has 4 leaders, a killed node stops only those, and a"
                    + " damaged journal stops no other group")
    void aFaultStopsNoOtherGroup() {
        start(ClusterPlan.three("many-groups").patient(), GROUPS);
        killANode(cluster.node("r3"), cluster.node(WITNESS));
        damageAJournal(cluster.node(WITNESS));
    }

    private void killANode(Node killed, Node witness) {
        awaitEven(witness);
        awaitWrites(witness);
        Map<String, Seen> before = groups(witness);
        killed.kill();
        cluster.await("no group is led there", () -> !leaders(witness).containsKey("r3"));
        Map<String, Seen> after = groups(witness);
        long longest =
                before.entrySet().stream()
                        .filter(group -> !group.getValue().leader().equals("r3"))
                        .mapToLong(group -> after.get(group.getKey()).gapMillis())
                        .max()
                        .orElseThrow();
        Report.time("longest gap of what others led", Duration.ofMillis(longest), GAP_TARGET);
        awaitWrites(witness);
        start(List.of(killed));
        awaitEven(witness);
    }

    private void damageAJournal(Node damaged) {
        awaitWrites(damaged);
        // On a busy machine a node may need several attempts to join at first.
        long joinings = damaged.joinings();
        Login database = Login.to(damaged);
        String its = "'ringfence|g02|r2'";
        database.run("UPDATE event_journal SET event_payload = 'x' WHERE persistence_id = " + its);
        // A replica reads its journal again after a write that failed.
        database.run(
                "ALTER TABLE event_journal ADD CHECK (persistence_id <> " + its + ") NOT VALID");
        cluster.await(
                "the damage was found, and the node goes on",
                () -> damaged.hasLogged("continues without r2 of group g02"));
        Map<String, Seen> others = groups(damaged);
        others.remove("g02");
        assertThat(others).hasSize(GROUPS - 1);
        long longest = others.values().stream().mapToLong(Seen::gapMillis).max().orElseThrow();
        Report.time("longest gap of the other groups", Duration.ofMillis(longest), GAP_TARGET);
        awaitWrites(damaged);

        damaged.kill();
        start(List.of(damaged));
        awaitWrites(damaged);
        assertThat(groups(damaged).get("g02").leader()).isNotEqualTo("r2");
        assertThat(damaged.joinings()).isEqualTo(joinings);
    }

    /** Waits until each group has completed further writes through the node. */
    private void awaitWrites(Node node) {
        Map<String, Seen> before = groups(node);
        cluster.await("each group takes writes", () -> wrote(before, groups(node)));
    }

    private static boolean wrote(Map<String, Seen> before, Map<String, Seen> now) {
        return now.keySet().equals(before.keySet())
                && now.keySet().stream()
                        .allMatch(g -> now.get(g).writes() >= before.get(g).writes() + FURTHER);
    }

    @Test
    @DisplayName("G7 50 groups with default settings serve, with 8 connections a node")
    void fiftyGroupsServe() {
        long begun = System.nanoTime();
        start(ClusterPlan.three("fifty-groups").withProfile("default"), 50);
        Duration took = Duration.ofNanos(System.nanoTime() - begun);
        Report.time("50 groups serve", took, FIFTY_TARGET);
        for (Node node : cluster.nodes()) {
            List<String> sessions = Login.to(node).column(SESSIONS);
            assertThat(sessions).hasSizeLessThanOrEqualTo(8);
        }
    }
}
