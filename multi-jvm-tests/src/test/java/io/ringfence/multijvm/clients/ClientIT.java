package io.ringfence.multijvm.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.ClusterExtension;
import io.ringfence.multijvm.harness.ClusterPlan;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.ReplicaView;
import io.ringfence.multijvm.harness.ServiceJvm;
import io.ringfence.multijvm.harness.SharesCluster;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.multijvm.harness.WatchJvm;
import io.ringfence.multijvm.harness.load.Tally;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Clients in JVMs of their own: a program without Akka that writes in a session, a service without
 * a replica that uses the actor API, and the command {@code watch}, which follows the program's
 * keys.
 */
@SharesCluster
class ClientIT {

    private static final int WRITES = 50;

    /** Enough that some of the program's writes are in flight at the kill. */
    private static final int BURST = 800;

    private static final Duration OUTCOMES = TestCluster.FORMING;

    @RegisterExtension
    static final ClusterExtension CLUSTER = new ClusterExtension(ClusterPlan.PATIENT);

    @Test
    @DisplayName(
            "C7 C10 the leader, the program's only configured node, is killed, and then the node of"
                + " the watch: each write is applied once, and each change is delivered once and in"
                + " order")
    void eachClientContinuesThroughAFailover(TestCluster cluster) {
        ReplicaView old = cluster.awaitLeader(TestCluster.FAILOVER);
        Node home = cluster.node(old.replica());
        Node watched = cluster.others(old.replica()).get(0);
        try (WatchJvm watch = WatchJvm.start(cluster, watched, "client/", old.commitIndex() + 1);
                ServiceJvm program = ServiceJvm.overHttp(cluster, home)) {
            try (ServiceJvm service = ServiceJvm.start(cluster)) {
                writeUntilAcknowledged(cluster, service, -1);
                awaitOutcomes(cluster, service, put(service, WRITES));
                awaitOutcomes(cluster, program, put(program, WRITES));
                cluster.await("the watch has a change", OUTCOMES, () -> !watch.changes().isEmpty());

                int sent = put(program, BURST);
                awaitOutcomes(cluster, program, 2 * WRITES);
                cluster.kill(old.replica());
                int meanwhile = put(service, WRITES);
                cluster.start(old.replica());
                awaitOutcomes(cluster, program, sent);
                awaitOutcomes(cluster, service, meanwhile);
                writeUntilAcknowledged(cluster, service, old.servingEpoch());
                assertThat(tally(service).acknowledged()).hasSizeGreaterThan(WRITES);
                tally(service).verify(cluster);
            }

            cluster.kill(watched.replica());
            awaitOutcomes(cluster, program, put(program, WRITES));
            Tally tally = tally(program);
            assertThat(tally.errors()).isEmpty();
            assertThat(tally.acknowledgedAbove(old.servingEpoch())).isPresent();
            tally.verify(home.client());
            tally.verifyEpochsDoNotOverlap();
            assertDelivered(cluster, watch, tally);
        }
    }

    /** Each key is written once, so the acknowledged writes are all the changes. */
    private static void assertDelivered(TestCluster cluster, WatchJvm watch, Tally tally) {
        List<WatchJvm.Change> changes =
                tally.acknowledged().stream()
                        .map(write -> new WatchJvm.Change(write.key(), write.written().index()))
                        .sorted(Comparator.comparingLong(WatchJvm.Change::index))
                        .toList();
        cluster.await(
                "the watch has all changes",
                OUTCOMES,
                () -> watch.changes().size() >= changes.size());
        assertThat(watch.changes()).isEqualTo(changes);
        assertThat(watch.errorOutput()).anyMatch(line -> line.contains("retrying at another node"));
    }

    private static Tally tally(ServiceJvm client) {
        return new Tally(client.name(), client.attempts());
    }

    /** Starts more writes, when all earlier ones have an outcome. Returns their number in all. */
    private static int put(ServiceJvm client, int count) {
        int before = client.attempts().size();
        for (int i = before; i < before + count; i++) client.put(client.name() + "/" + i);
        return before + count;
    }

    private static void awaitOutcomes(TestCluster cluster, ServiceJvm client, int count) {
        cluster.await(
                count + " writes of the " + client.name() + " have an outcome",
                OUTCOMES,
                () -> client.attempts().size() >= count);
    }

    /** A service that is still joining, or still looking for the leader, lets writes time out. */
    private static void writeUntilAcknowledged(
            TestCluster cluster, ServiceJvm service, long epoch) {
        cluster.await(
                "a write above epoch " + epoch + " is acknowledged",
                OUTCOMES,
                () -> {
                    awaitOutcomes(cluster, service, put(service, 1));
                    return tally(service).acknowledgedAbove(epoch).isPresent();
                });
    }
}
