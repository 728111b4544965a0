package io.ringfence.multijvm.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.ClusterExtension;
import io.ringfence.multijvm.harness.ClusterPlan;
import io.ringfence.multijvm.harness.Login;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.ReplicaView;
import io.ringfence.multijvm.harness.Report;
import io.ringfence.multijvm.harness.SharesCluster;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.multijvm.harness.load.Gateway;
import io.ringfence.multijvm.harness.load.HistoryCheck;
import io.ringfence.multijvm.harness.load.HistoryLoad;
import io.ringfence.multijvm.harness.load.HttpGateway;
import io.ringfence.multijvm.harness.load.Tally;
import io.ringfence.multijvm.harness.load.WriteLoad;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The database of the leader's local replica fails under load, in a different way each time. */
@SharesCluster
class DatabaseFaultsIT {
    /** Clients whose history is recorded, beside those that write each key once. */
    private static final int JUDGED = 4;

    /** Too small for a client's write, but large enough for a vote or a no-op entry. */
    private static final int SMALL_BYTES = 90;

    private static final String NO_SPACE =
            """
            CREATE FUNCTION no_space() RETURNS trigger LANGUAGE plpgsql AS $$
            BEGIN
              RAISE EXCEPTION 'could not extend file: No space left on device'
                USING ERRCODE = 'disk_full';
            END $$
            """;
    private static final String FOR_NOTHING =
            "CREATE TRIGGER no_space BEFORE INSERT ON event_journal EXECUTE FUNCTION no_space()";
    private static final String FOR_ENTRIES =
            "CREATE TRIGGER no_space BEFORE INSERT ON event_journal FOR EACH ROW WHEN"
                    + (" (octet_length(NEW.event_payload) > " + SMALL_BYTES + ")")
                    + " EXECUTE FUNCTION no_space()";
    private static final String SPACE_AGAIN = "DROP FUNCTION no_space() CASCADE";

    @RegisterExtension
    static final ClusterExtension CLUSTER = new ClusterExtension(ClusterPlan.SHORT_LOG);

    @Test
    @DisplayName(
            "L12 the database is killed and cannot be started: another node leads, and this one"
                    + " comes back by itself")
    void anotherLeadsWhenADatabaseStaysDead(TestCluster cluster) {
        anotherLeads(
                cluster,
                "dead",
                home -> {
                    move(control(home), Path.of(control(home) + ".away"));
                    home.database().kill();
                },
                home -> move(Path.of(control(home) + ".away"), control(home)));
    }

    /** PostgreSQL cannot start without this file, but a running one has already read it. */
    private static Path control(Node home) {
        return home.dataDirectory().resolve("postgres/global/pg_control");
    }

    private static void move(Path from, Path to) {
        try {
            Files.move(from, to);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    @DisplayName("L12 the database hangs: another node leads, and this one comes back by itself")
    void anotherLeadsWhenADatabaseHangs(TestCluster cluster) {
        anotherLeads(
                cluster, "hung", home -> home.database().pause(), home -> home.database().resume());
    }

    @Test
    @DisplayName("L12 the disk is nearly full: only small writes fit, and another node leads")
    void anotherLeadsWhenADiskIsNearlyFull(TestCluster cluster) {
        anotherLeads(
                cluster,
                "nearly-full",
                home -> Login.to(home).run(NO_SPACE, FOR_ENTRIES),
                home -> Login.to(home).run(SPACE_AGAIN));
    }

    @Test
    @DisplayName(
            "L12 G4 an external database is full, and then hangs: another node leads, and the actor"
                    + " system keeps running")
    void theActorSystemSurvivesAFailingExternalDatabase(TestCluster cluster) {
        withAGivenDatabase(
                cluster,
                () -> {
                    anotherLeads(
                            cluster,
                            "given-full",
                            given -> Login.to(given).run(NO_SPACE, FOR_NOTHING),
                            given -> Login.to(given).run(SPACE_AGAIN));
                    cluster.awaitLeaderAt("r1");
                    anotherLeads(
                            cluster,
                            "given-hung",
                            given -> given.database().pause(),
                            given -> {
                                awaitLogged(cluster, "send nothing until it is taken again");
                                given.database().resume();
                            });
                    awaitLogged(cluster, "holds the database locks");
                });
    }

    /** Waits until the node with the external database logs those words. */
    private static void awaitLogged(TestCluster cluster, String words) {
        cluster.await(
                "r1 says: " + words,
                TestCluster.FAILOVER,
                () -> cluster.node("r1").linesWith(words) > 0);
    }

    /**
     * Runs the faults with the leader on a node with an external database, whose actor system must
     * survive.
     */
    private static void withAGivenDatabase(TestCluster cluster, Runnable faults) {
        Node home = cluster.node("r1");
        cluster.kill("r1");
        GivenDatabase.start(cluster, home, Login.to(home), cluster.directory().resolve("given"));
        cluster.awaitConverged(TestCluster.FORMING);
        try {
            cluster.awaitLeaderAt("r1");
            long joinings = home.joinings();
            faults.run();
            assertThat(home.joinings()).isEqualTo(joinings);
        } finally {
            cluster.kill("r1");
        }
    }

    private static void anotherLeads(
            TestCluster cluster, String how, Consumer<Node> fault, Consumer<Node> mended) {
        List<Gateway> gateways = HttpGateway.several(cluster, JUDGED, 1);
        try (WriteLoad load = WriteLoad.start(cluster, how, 2, 50);
                HistoryLoad judged = HistoryLoad.start(cluster, how + "-judged", gateways)) {
            load.awaitMore(25, TestCluster.FAILOVER);
            Node home = cluster.node(cluster.awaitLeader(TestCluster.FAILOVER).replica());
            long millis;
            fault.accept(home);
            try {
                long begun = System.nanoTime();
                cluster.await(
                        "another node leads than " + home.replica(),
                        TestCluster.FAILOVER,
                        () -> cluster.leader().filter(l -> !isAt(l, home)).isPresent());
                millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begun);
                load.awaitMore(25, TestCluster.FAILOVER);
                judged.awaitMore(100, TestCluster.FAILOVER);
            } finally {
                mended.accept(home);
            }
            HistoryCheck.ofShort(judged.stop(), "DatabaseFaultsIT-" + how);
            Tally tally = load.stop();
            Report.line(
                    "database of the leader's home %s: another serves after %d ms, gap %d ms: %s",
                    how, millis, tally.longestGap().toMillis(), tally);
            tally.verify(cluster);
        }
    }

    private static boolean isAt(ReplicaView leader, Node home) {
        return leader.replica().equals(home.replica());
    }
}
