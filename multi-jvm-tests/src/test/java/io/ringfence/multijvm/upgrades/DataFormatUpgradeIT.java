package io.ringfence.multijvm.upgrades;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.multijvm.harness.Answer;
import io.ringfence.multijvm.harness.Application;
import io.ringfence.multijvm.harness.BuildsAhead;
import io.ringfence.multijvm.harness.ClusterPlan;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.multijvm.machines.ShopLoad;
import io.ringfence.multijvm.machines.ShopRelease;
import io.ringfence.multijvm.machines.ShopSession;
import io.ringfence.multijvm.machines.Shops;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A rolling upgrade, under load, from the last build that writes only data format 0. */
@Tag("release")
class DataFormatUpgradeIT {
    private static final String BEFORE_FORMATS = "c9f8fa4d";
    private static final int NEWEST = 5;

    /** A short tail, so that a replica that was down needs a snapshot. */
    private static final String[] SHORT_TAIL = {
        "-Dringfence.snapshots.tail-entries=2", "-Dringfence.snapshots.tail-size=1"
    };

    private static final Pattern RESTORED =
            Pattern.compile("restored the state from snapshot \\d+/(\\d+)");

    private static final String ARRIVALS = "{\"ListArrivals\":{}}";

    /** The commands of the session, and the first response to each. */
    private final List<String> commands = new ArrayList<>();

    private final List<Answer<JsonNode>> responses = new ArrayList<>();
    private Application earlier;
    private Application today;
    private TestCluster cluster;
    private Shops shops;
    private ShopSession session;

    @BuildsAhead.Build
    static ReleasedBuild released() throws IOException {
        return ReleasedBuild.of(BEFORE_FORMATS);
    }

    @AfterEach
    void end() {
        if (cluster != null) cluster.close();
    }

    @Test
    @DisplayName("E10 the data format rises with the last node, and the replicas stay equal")
    void theFormatRisesWithTheLastNode() throws IOException {
        upgrade(ShopRelease.EVENTS_VALUES);
    }

    @Test
    @DisplayName("E10 the data format also rises for a state machine whose log contains commands")
    void theFormatRisesForALogOfCommands() throws IOException {
        upgrade(ShopRelease.COMMANDS_VALUES);
    }

    private void upgrade(ShopRelease kind) throws IOException {
        earlier = kind.compile(BEFORE_FORMATS, released().jar());
        today = kind.compile("today");
        ClusterPlan plan = ClusterPlan.three("shop-format-" + kind).patient().withJvm(SHORT_TAIL);
        cluster = TestCluster.start(plan, earlier, earlier, earlier);
        shops = new Shops(cluster);
        session = ShopSession.open(shops, "r1");
        List<ShopLoad.PlacedOrder> asked;
        try (ShopLoad load = ShopLoad.start(cluster, "upgrade", 2)) {
            writeAndCompare(load);
            runMixed(load);
            assertFormat(0, "r1", "r2");
            cluster.replace("r3", today);
            cluster.await("the newest data format is active", () -> hasFormat("r1", NEWEST));
            writeAndCompare(load);
            assertFormat(NEWEST, "r1", "r2", "r3");
            replaceBySnapshot("r2", today, load);
            asked = load.stop();
        }
        ShopLoad.verify(asked, shops.awaitEqual());
        assertThat(asked).anyMatch(each -> each.isRefusedBy("at most 5"));
        // The order of the map in the state must be the same on all replicas.
        JsonNode arrivals = shops.awaitEqual(ARRIVALS);

        cluster.nodes().forEach(this::stop);
        verifyThatTheEarlierBuildRefusesTheData("r3");
        cluster.nodes().forEach(node -> cluster.start(node.replica(), today));
        ShopLoad.verify(asked, shops.awaitEqual());
        assertThat(shops.awaitEqual(ARRIVALS)).isEqualTo(arrivals);
        assertFormat(NEWEST, "r1", "r2", "r3");
        repeatTheSession();
        cluster.snapshot();
        cluster.nodes().forEach(this::assertHealthy);
    }

    /** Each build leads and installs a snapshot from the other, and one node is rolled back. */
    private void runMixed(ShopLoad load) {
        replaceBySnapshot("r1", today, load);
        cluster.lead("r1");
        writeAndCompare(load);
        stop(cluster.node("r2"));
        cluster.start("r2", today);
        cluster.awaitBack("r2", TestCluster.FORMING);
        replaceBySnapshot("r3", earlier, load);
        cluster.lead("r3");
        writeAndCompare(load);
        stop(cluster.node("r2"));
        cluster.start("r2", earlier);
        cluster.awaitBack("r2", TestCluster.FORMING);
        writeAndCompare(load);
        replaceBySnapshot("r2", today, load);
        writeAndCompare(load);
    }

    /** The others compact their logs while the node is down. */
    private void replaceBySnapshot(String replica, Application release, ShopLoad load) {
        stop(cluster.node(replica));
        String leader = cluster.awaitLeaderNode().replica();
        String other =
                Stream.of("r1", "r2", "r3")
                        .filter(r -> !r.equals(replica) && !r.equals(leader))
                        .findFirst()
                        .orElseThrow();
        load.awaitMore(10);
        long missing = status(leader, "commitIndex");
        cluster.await(
                "the logs are compacted",
                () -> {
                    cluster.snapshot();
                    return status(other, "retainedFrom") > missing;
                });
        // The leader still has the entries in memory, and its successor does not.
        cluster.lead(other);
        cluster.start(replica, release);
        cluster.awaitBack(replica, TestCluster.FORMING);
        cluster.await(
                replica + " has installed a snapshot",
                () ->
                        RESTORED.matcher(output(cluster.node(replica)))
                                .results()
                                .anyMatch(found -> Long.parseLong(found.group(1)) >= missing));
    }

    private long status(String replica, String field) {
        return cluster.node(replica).get("/v1/status").required(field).longValue();
    }

    /** The snapshot makes the replicas compare the state and what the session remembers. */
    private void writeAndCompare(ShopLoad load) {
        assertThat(submit(1).done().at("/reply/Receipt/order/price").asDouble())
                .isEqualTo(Double.parseDouble("2e23"));
        assertThat(submit(6).rejected().detail()).contains("at most 5");
        load.awaitMore(10);
        cluster.snapshot();
        load.awaitMore(10);
        repeatTheSession();
    }

    private Answer<JsonNode> submit(long quantity) {
        String command = ShopLoad.reserve("session-" + commands.size(), quantity);
        commands.add(command);
        Answer<JsonNode> response = session.submit(commands.size(), command);
        responses.add(response);
        return response;
    }

    private void repeatTheSession() {
        for (int i = 0; i < commands.size(); i++) {
            Answer<JsonNode> again = session.submit(i + 1, commands.get(i));
            Answer<JsonNode> first = responses.get(i);
            if (first.isDone()) {
                assertThat(again.done().get("index")).isEqualTo(first.done().get("index"));
            } else {
                // This build shortens the message that it sends.
                assertThat(again.rejected().detail()).contains("at most 5");
            }
        }
    }

    private void verifyThatTheEarlierBuildRefusesTheData(String replica) {
        Node node = cluster.node(replica);
        cluster.start(replica, earlier);
        cluster.await(
                "the earlier build refuses the journal",
                () ->
                        output(node).contains("this version reads E1 to E3")
                                || output(node).contains("of no kind known here"));
        if (node.isRunning()) cluster.stop(node.replica());
    }

    private void assertFormat(int format, String... replicas) {
        for (String replica : replicas) {
            cluster.await(
                    replica + " is in data format " + format, () -> hasFormat(replica, format));
        }
    }

    private boolean hasFormat(String replica, int format) {
        String status = shops.status(replica);
        return status.contains("knownFormat=" + NEWEST + ", format=" + format);
    }

    private void stop(Node node) {
        assertHealthy(node);
        cluster.stop(node.replica());
    }

    private void assertHealthy(Node node) {
        assertThat(node.process().output())
                .noneMatch(line -> line.contains("CRITICAL"))
                .noneMatch(line -> line.contains("differ"))
                .noneMatch(line -> line.contains("needs a later release"));
        cluster.await(node.replica() + " answers", () -> node.view().isPresent());
        assertThat(shops.status(node.replica()))
                .contains("quarantine=Optional.empty", "halted=Optional.empty");
    }

    private static String output(Node node) {
        return String.join("\n", node.process().output());
    }
}
