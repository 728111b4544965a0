package io.ringfence.multijvm.upgrades;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.Answer;
import io.ringfence.multijvm.harness.BuildsAhead;
import io.ringfence.multijvm.harness.ClusterPlan;
import io.ringfence.multijvm.harness.MemberRequests;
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

    /** The last release whose members could not change. */
    private static final String BEFORE_MEMBERS = "b71b9fcb";

    private static final ClusterPlan PLAN =
            ClusterPlan.three("upgrade").withProfile("default").withConfig("short-log.conf");

    @BuildsAhead.Build
    static ReleasedBuild released() throws IOException {
        return ReleasedBuild.get();
    }

    @Test
    @DisplayName(
            "all nodes of the release are upgraded in turn under load: no client sees an error from"
                    + " a new node, nothing is lost, and leases last their time")
    void aRollingUpgradeCausesNoClientErrors() throws IOException {
        upgradeFrom(released());
    }

    @Test
    @Tag("release")
    @DisplayName("a rolling upgrade also works from the last release without membership changes")
    void aRollingUpgradeWorksFromAnOlderRelease() throws IOException {
        upgradeFrom(ReleasedBuild.of(BEFORE_MEMBERS));
    }

    @Test
    @Tag("release")
    void aRollingUpgradeWorksFromTheFirstBuildOfDataFormat5() throws IOException {
        upgradeFrom(ReleasedBuild.of("abdd78a3"));
    }

    private static void upgradeFrom(ReleasedBuild released) {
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
                for (Node node : cluster.nodes()) {
                    askAll(cluster, node.replica(), older, newer);
                    load.awaitMore(WRITES, TestCluster.FAILOVER);
                    // The current build starts from a snapshot of the release.
                    cluster.snapshot();
                    CompletableFuture<Void> abandoned = leases.abandon(node.replica());
                    long begunNanos = System.nanoTime();
                    assertThat(cluster.stop(node.replica())).isIn(0, TERMINATED);
                    stops.add(new Stop(begunNanos, System.nanoTime()));
                    load.awaitMore(WRITES, TestCluster.FAILOVER);
                    cluster.start(node.replica());
                    abandoned.join();
                    cluster.awaitBack(node.replica(), TestCluster.FORMING);
                    sessions.awaitMore(WRITES, TestCluster.FAILOVER);
                    leases.assertHeld();
                }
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

    /**
     * The interval in which a node of the release stopped. A request in flight at its leader may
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
        ReleasedBuild released = ReleasedBuild.of(BEFORE_MEMBERS);
        try (TestCluster cluster = TestCluster.prepare(PLAN)) {
            for (Node node : cluster.nodes()) released.start(cluster, node);
            cluster.awaitConverged(TestCluster.FORMING);
            try (SessionLoad load = SessionLoad.startEndless(cluster, "mixed", 12)) {
                load.awaitMore(PAST_THE_LOG, OUTCOMES);
                cluster.killAndWipe("r1");
                cluster.start("r1");
                awaitSnapshot(cluster, "r1");
                ReleasedBuild.leadAfterStepDowns(cluster, "r1");
                load.awaitMore(50, OUTCOMES);
                assertAnswersOfTheRelease(cluster.node("r2"), cluster.node("r1"), "http.txt");
                assertNoMembersChange(cluster);

                cluster.stop("r2");
                cluster.start("r2");
                cluster.awaitBack("r2", TestCluster.FORMING);
                cluster.killAndWipe("r3");
                released.start(cluster, cluster.node("r3"));
                awaitSnapshot(cluster, "r3");
                load.awaitMore(50, OUTCOMES);
                assertNoMembersChange(cluster);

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
    @DisplayName("M20 the release refuses the data of a group whose members changed, and keeps it")
    void theReleaseRefusesChangedMembers() throws IOException {
        ReleasedBuild released = ReleasedBuild.of(BEFORE_MEMBERS);
        try (TestCluster cluster = TestCluster.start(ClusterPlan.one("downgrade"))) {
            Node node = cluster.node("r1");
            assertThat(MemberRequests.of(cluster).change("add", "r9")).containsExactly("r1");
            node.client().put("kept", "value").done();
            cluster.stop("r1");
            released.start(cluster, node);
            assertThat(node.process().exitCode(TestCluster.FORMING)).isEqualTo(1);
            cluster.start("r1");
            cluster.awaitLeader(TestCluster.FORMING);
            assertThat(node.client().get("kept").done().text()).isEqualTo("value");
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

    /** M19: whichever node leads, an older version would not know the new voters. */
    private static void assertNoMembersChange(TestCluster cluster) {
        NodeClient today = cluster.node("r1").client();
        assertThat(new MemberRequests(() -> today).refusal("add", "r9"))
                .contains("runs a release that does not support membership changes: upgrade it");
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
