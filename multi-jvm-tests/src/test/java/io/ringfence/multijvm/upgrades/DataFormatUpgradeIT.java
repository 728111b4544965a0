package io.ringfence.multijvm.upgrades;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.multijvm.harness.Answer;
import io.ringfence.multijvm.harness.BuildsAhead;
import io.ringfence.multijvm.machines.ShopCluster;
import io.ringfence.multijvm.machines.ShopLoad;
import io.ringfence.multijvm.machines.ShopNode;
import io.ringfence.multijvm.machines.ShopRelease;
import io.ringfence.multijvm.machines.ShopRelease.Kind;
import io.ringfence.multijvm.machines.ShopSession;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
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
    private static final int NEWEST = 3;

    /** A short tail, so that a replica that was down needs a snapshot. */
    private static final String SETTINGS =
            "ringfence.snapshots { tail-entries = 2, tail-size = 1 }";

    private static final Pattern RESTORED =
            Pattern.compile("restored the state from snapshot \\d+/(\\d+)");

    private static final String ARRIVALS = "{\"ListArrivals\":{}}";

    /** The commands of the session, and the first response to each. */
    private final List<String> commands = new ArrayList<>();

    private final List<Answer<JsonNode>> responses = new ArrayList<>();
    private ShopRelease earlier;
    private ShopRelease today;
    private ShopCluster cluster;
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
        upgrade(Kind.EVENTS_VALUES);
    }

    @Test
    @DisplayName("E10 the data format also rises for a state machine whose log contains commands")
    void theFormatRisesForALogOfCommands() throws IOException {
        upgrade(Kind.COMMANDS_VALUES);
    }

    private void upgrade(Kind kind) throws IOException {
        earlier = ShopRelease.of(kind, BEFORE_FORMATS, released().jar());
        today = ShopRelease.of(kind);
        cluster =
                ShopCluster.start(
                        "shop-format-" + kind, earlier, ShopCluster.PATIENT + "\n" + SETTINGS);
        session = ShopSession.open(cluster, "r1");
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
        ShopLoad.verify(asked, cluster.awaitEqual());
        assertThat(asked).anyMatch(each -> each.isRefusedBy("at most 5"));
        JsonNode arrivals = arrivals();

        cluster.nodes().forEach(this::stop);
        verifyThatTheEarlierBuildRefusesTheData("r3");
        cluster.nodes().forEach(node -> cluster.begin(node.replica(), today));
        ShopLoad.verify(asked, cluster.awaitEqual());
        assertThat(arrivals()).isEqualTo(arrivals);
        assertFormat(NEWEST, "r1", "r2", "r3");
        repeatTheSession();
        cluster.snapshot("r1");
        cluster.nodes().forEach(this::assertHealthy);
    }

    /** Each build leads and installs a snapshot from the other, and one node is rolled back. */
    private void runMixed(ShopLoad load) {
        replaceBySnapshot("r1", today, load);
        cluster.lead("r1");
        writeAndCompare(load);
        stop(cluster.node("r2"));
        cluster.begin("r2", today);
        cluster.awaitBack();
        replaceBySnapshot("r3", earlier, load);
        cluster.lead("r3");
        writeAndCompare(load);
        stop(cluster.node("r2"));
        cluster.begin("r2", earlier);
        cluster.awaitBack();
        writeAndCompare(load);
        replaceBySnapshot("r2", today, load);
        writeAndCompare(load);
    }

    /** The others compact their logs while the node is down. */
    private void replaceBySnapshot(String replica, ShopRelease release, ShopLoad load) {
        stop(cluster.node(replica));
        String leader = cluster.awaitLeaderOtherThan(replica);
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
                    cluster.snapshot(leader);
                    return status(other, "retainedFrom") > missing;
                });
        // The leader still has the entries in memory, and its successor does not.
        cluster.lead(other);
        cluster.begin(replica, release);
        cluster.awaitBack();
        cluster.await(
                replica + " has installed a snapshot",
                () ->
                        RESTORED.matcher(output(cluster.node(replica)))
                                .results()
                                .anyMatch(found -> Long.parseLong(found.group(1)) >= missing));
    }

    private long status(String replica, String field) {
        String all = cluster.own(cluster.node(replica)).path("all").asText();
        Matcher number = Pattern.compile(field + "=(\\d+)").matcher(all);
        assertThat(number.find()).as(all).isTrue();
        return Long.parseLong(number.group(1));
    }

    /** The snapshot makes the replicas compare the state and what the session remembers. */
    private void writeAndCompare(ShopLoad load) {
        assertThat(submit(1).done().at("/reply/Receipt/order/price").asDouble())
                .isEqualTo(Double.parseDouble("2e23"));
        assertThat(submit(6).rejected().detail()).contains("at most 5");
        load.awaitMore(10);
        cluster.snapshot("r1");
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

    /** The order of the map in the state, which must be the same on all replicas. */
    private JsonNode arrivals() {
        List<JsonNode> all =
                cluster.nodes().stream()
                        .map(node -> cluster.ask(node.replica(), "/own", ARRIVALS).done())
                        .map(answer -> answer.get("reply"))
                        .toList();
        assertThat(all).containsOnly(all.get(0));
        return all.get(0);
    }

    private void verifyThatTheEarlierBuildRefusesTheData(String replica) {
        ShopNode node = cluster.node(replica);
        cluster.begin(replica, earlier);
        cluster.await(
                "the earlier build refuses the journal",
                () ->
                        output(node).contains("this version reads E1 to E3")
                                || output(node).contains("of no kind known here"));
        if (node.place().isRunning()) node.stop();
    }

    private void assertFormat(int format, String... replicas) {
        for (String replica : replicas) {
            cluster.await(
                    replica + " is in data format " + format, () -> hasFormat(replica, format));
        }
    }

    private boolean hasFormat(String replica, int format) {
        String status = cluster.own(cluster.node(replica)).path("all").asText();
        return status.contains("knownFormat=" + NEWEST + ", format=" + format);
    }

    private void stop(ShopNode node) {
        assertHealthy(node);
        node.stop();
    }

    private void assertHealthy(ShopNode node) {
        assertThat(node.place().process().output())
                .noneMatch(line -> line.contains("CRITICAL"))
                .noneMatch(line -> line.contains("differ"))
                .noneMatch(line -> line.contains("needs a later release"));
        cluster.await(node.replica() + " answers", () -> !cluster.own(node).isMissingNode());
        assertThat(cluster.own(node).path("all").asText())
                .contains("quarantine=Optional.empty", "halted=Optional.empty");
    }

    private static String output(ShopNode node) {
        return String.join("\n", node.place().process().output());
    }
}
