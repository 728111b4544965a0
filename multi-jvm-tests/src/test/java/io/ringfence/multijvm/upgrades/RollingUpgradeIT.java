package io.ringfence.multijvm.upgrades;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.Answer;
import io.ringfence.multijvm.harness.Await;
import io.ringfence.multijvm.harness.BuildsAhead;
import io.ringfence.multijvm.harness.ClusterPlan;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.NodeClient;
import io.ringfence.multijvm.harness.ReplicaView;
import io.ringfence.multijvm.harness.Report;
import io.ringfence.multijvm.harness.ServiceJvm;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.multijvm.harness.Ticket;
import io.ringfence.multijvm.harness.WatchJvm;
import io.ringfence.multijvm.harness.load.Attempt;
import io.ringfence.multijvm.harness.load.SessionLoad;
import io.ringfence.multijvm.harness.load.Tally;
import io.ringfence.multijvm.harness.load.WriteLoad;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Nodes of the release and of the current build in one cluster. */
class RollingUpgradeIT {
    /** The exit code of a JVM after SIGTERM. */
    private static final int TERMINATED = 143;

    /** The longest timeout that a node accepts. */
    private static final Duration CLIENT = Duration.ofSeconds(30);

    private static final Duration OUTCOMES = Duration.ofSeconds(60);

    /** The number of writes that shows that a load makes progress. */
    private static final int WRITES = 10;

    /** More than replicas keep of the log behind a snapshot. */
    private static final int PAST_THE_LOG = 600;

    private static final int RELEASED_FORMAT = 5;

    private static final ClusterPlan PLAN =
            ClusterPlan.three("upgrade").withProfile("default").withConfig("short-log.conf");

    /** The last step activates the data format of the current build. */
    private static final List<Step> STEPS =
            List.of(
                    new Step("r1", false),
                    new Step("r2", false),
                    new Step("r1", true),
                    new Step("r3", false),
                    new Step("r1", false));

    /** Replaces a node by one of the current build, or by one of the release. */
    private record Step(String replica, boolean rollsBack) {}

    @BuildsAhead.Build
    static ReleasedBuild released() throws IOException {
        return ReleasedBuild.get();
    }

    @Test
    @DisplayName(
            "the nodes of the release are upgraded in turn under load, and one is rolled back"
                    + " before the activation: no client sees an error, nothing is lost, and leases"
                    + " last their time")
    void aRollingUpgradeAndItsRollbackCauseNoClientErrors() throws IOException {
        ReleasedBuild released = released();
        try (TestCluster cluster = TestCluster.prepare(PLAN)) {
            for (Node node : cluster.nodes()) released.start(cluster, node);
            long first = cluster.awaitConverged(TestCluster.FORMING).commitIndex() + 1;
            Node asked = cluster.node("r2");
            try (WatchJvm watch = WatchJvm.start(cluster, asked, "upgrade/", first);
                    ServiceJvm older = ServiceJvm.start(cluster, "older", released.protocol());
                    ServiceJvm newer = ServiceJvm.start(cluster);
                    WriteLoad load = WriteLoad.startPatient(cluster, "upgrade", 4, 12, CLIENT);
                    SessionLoad sessions = SessionLoad.startEndless(cluster, "sessions", 2)) {
                List<Stop> stops = new ArrayList<>();
                UpgradeLeases leases = new UpgradeLeases(cluster);
                for (Step step : STEPS) {
                    Node node = cluster.node(step.replica());
                    String round = "step-" + stops.size();
                    askAll(cluster, round, older, newer);
                    load.awaitMore(WRITES, TestCluster.FAILOVER);
                    // The next build starts from a snapshot of the previous one.
                    cluster.snapshot();
                    CompletableFuture<Void> abandoned = leases.abandon(round);
                    cluster.await(
                            "the data format of the release is active",
                            () -> format(node) == RELEASED_FORMAT);
                    long begunNanos = System.nanoTime();
                    lead(node);
                    load.awaitMore(WRITES, TestCluster.FAILOVER);
                    assertThat(cluster.stop(node.replica())).isIn(0, TERMINATED);
                    stops.add(new Stop(begunNanos, System.nanoTime()));
                    load.awaitMore(WRITES, TestCluster.FAILOVER);
                    if (step.rollsBack()) released.start(cluster, node);
                    else cluster.start(node.replica());
                    abandoned.join();
                    cluster.awaitBack(node.replica(), TestCluster.FORMING);
                    sessions.awaitMore(WRITES, TestCluster.FAILOVER);
                    leases.assertHeld();
                }
                cluster.await(
                        "a later data format is active",
                        () -> format(cluster.node("r1")) > RELEASED_FORMAT);
                askAll(cluster, "all", older, newer);
                Tally tally = load.stop();
                Map<Ticket, Attempt> inSessions = sessions.stop();
                Report.line(
                        "rolling upgrade, longest gap %d ms: %s",
                        tally.longestGap().toMillis(), tally);
                // Until the first node stopped, only the release was running.
                assertThat(tally.errors())
                        .filteredOn(error -> error.answeredNanos() - stops.get(0).begunNanos() > 0)
                        .allMatch(error -> stops.stream().anyMatch(stop -> stop.explains(error)));
                ReplicaView after = cluster.awaitConverged(TestCluster.FORMING);
                NodeClient client = cluster.node(after.replica()).client();
                tally.verify(client);
                tally.verifyEpochsDoNotOverlap();
                new Tally("sessions", List.copyOf(inSessions.values())).verify(client);
                cluster.await(
                        "the watch is told of each key, once and in order",
                        OUTCOMES,
                        () -> watch.changes().equals(kept(client, "upgrade/")));
            }
        }
    }

    private static void lead(Node node) {
        NodeClient client = node.client().within(TestCluster.FAILOVER);
        String to = "{\"to\":\"" + node.replica() + "\"}";
        Await.done(node.replica() + " leads", () -> client.lead("transfer", to));
    }

    private static int format(Node node) {
        return node.get("/v1/status").at("/rules/format").asInt();
    }

    /**
     * The interval in which a node became the leader, and stopped. A request in flight there may
     * get an unknown outcome.
     */
    private record Stop(long begunNanos, long endedNanos) {
        boolean explains(Attempt error) {
            return error.answer() instanceof Answer.Unknown<?>
                    && error.sentNanos() - endedNanos < 0
                    && error.answeredNanos() - begunNanos > 0;
        }
    }

    @Test
    @Tag("release")
    @DisplayName(
            "M19 replicas of the release and of the current build send one another snapshots, lead"
                    + " one another, and respond alike")
    void eachVersionRebuildsAndLeadsTheOther() throws Exception {
        ReleasedBuild released = released();
        try (TestCluster cluster = TestCluster.prepare(PLAN)) {
            for (Node node : cluster.nodes()) released.start(cluster, node);
            cluster.awaitConverged(TestCluster.FORMING);
            try (SessionLoad load = SessionLoad.startEndless(cluster, "mixed", 12)) {
                load.awaitMore(PAST_THE_LOG, OUTCOMES);
                cluster.killAndWipe("r1");
                cluster.start("r1");
                awaitSnapshot(cluster, "r1");
                lead(cluster.node("r1"));
                load.awaitMore(50, OUTCOMES);
                assertAnswersOfTheRelease(cluster.node("r2"), cluster.node("r1"), "http.txt");

                cluster.stop("r2");
                cluster.start("r2");
                cluster.awaitBack("r2", TestCluster.FORMING);
                cluster.killAndWipe("r3");
                released.start(cluster, cluster.node("r3"));
                awaitSnapshot(cluster, "r3");
                load.awaitMore(50, OUTCOMES);

                Tally tally = new Tally("mixed", List.copyOf(load.stop().values()));
                Report.line("replicas of two versions: %s", tally);
                cluster.awaitConverged(TestCluster.FORMING);
                // Each replica serves the state that the other version sent it.
                for (String replica : List.of("r3", "r1")) {
                    NodeClient client = cluster.node(replica).client();
                    tally.verify(
                            client.listAll("mixed/", "local"),
                            key -> client.get(key, "local").done().text());
                }
            }
        }
    }

    @Test
    @Tag("release")
    void theRoutesAndFieldsOfTheLastReleaseStay() throws Exception {
        try (TestCluster older = TestCluster.prepare(ClusterPlan.one("routes-older"));
                TestCluster newer = TestCluster.start(ClusterPlan.one("routes-newer"))) {
            released().start(older, older.node("r1"));
            older.awaitConverged(TestCluster.FORMING);
            for (String requests : List.of("http.txt", "http-later.txt")) {
                assertAnswersOfTheRelease(older.node("r1"), newer.node("r1"), requests);
            }
        }
    }

    private static void awaitSnapshot(TestCluster cluster, String replica) {
        cluster.awaitBack(replica, TestCluster.FORMING);
        cluster.await(
                replica + " was sent a snapshot",
                TestCluster.FORMING,
                () ->
                        cluster.node(replica)
                                .view()
                                .filter(view -> view.snapshotIndex() > 0)
                                .isPresent());
    }

    private static void assertAnswersOfTheRelease(Node older, Node newer, String requests)
            throws Exception {
        Map<String, Set<String>> now = ResponseShape.all(newer, requests);
        ResponseShape.all(older, requests)
                .forEach(
                        (request, parts) ->
                                assertThat(now.get(request)).as(request).containsAll(parts));
    }

    /** Sends requests through the actor API of both versions, and to each node over HTTP. */
    private static void askAll(
            TestCluster cluster, String round, ServiceJvm older, ServiceJvm newer) {
        for (ServiceJvm service : List.of(older, newer)) {
            int before = service.attempts().size();
            String key = "service/" + service.name() + "/" + round;
            service.put(key);
            cluster.await(
                    key + " has its outcome", OUTCOMES, () -> service.attempts().size() > before);
            assertThat(new Tally("service", service.attempts()).errors()).isEmpty();
        }
    }

    /** Each key is written once: its version is the index of its only change. */
    private static List<WatchJvm.Change> kept(NodeClient client, String prefix) {
        return client.listAll(prefix).stream()
                .map(item -> new WatchJvm.Change(item.key(), item.version()))
                .sorted(Comparator.comparingLong(WatchJvm.Change::index))
                .toList();
    }
}
