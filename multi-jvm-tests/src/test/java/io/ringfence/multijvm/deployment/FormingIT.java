package io.ringfence.multijvm.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.Answer;
import io.ringfence.multijvm.harness.ClientAccess;
import io.ringfence.multijvm.harness.ClusterPlan;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.NodeClient;
import io.ringfence.multijvm.harness.ReplicaView;
import io.ringfence.multijvm.harness.SharedClasses;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.multijvm.harness.TlsPlan;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Nodes without seeds, which discover one another over HTTP (Akka Cluster Bootstrap). */
@Tag("release")
class FormingIT {
    private TestCluster cluster;

    @AfterEach
    void end() {
        if (cluster != null) cluster.close();
    }

    @Test
    @DisplayName("nodes without seeds form one cluster, in whatever order they are started")
    void nodesWithoutSeedsFormOneCluster() {
        cluster = TestCluster.prepare(ClusterPlan.three("forming").withProfile("default"));
        try {
            start("r3", "r2", "r1");
            ReplicaView first = cluster.awaitConverged(TestCluster.FORMING);
            cluster.node("r3").client().put("k", "of three").done();

            cluster.killAll();
            start("r2", "r3");
            cluster.awaitLeaderAbove(first.servingEpoch(), TestCluster.FORMING);
            start("r1");
            cluster.awaitConverged(TestCluster.FORMING);
            assertThat(cluster.node("r1").client().get("k").done().text()).isEqualTo("of three");
            assertAPausedNodeFindsTheNewCluster();
        } catch (RuntimeException | AssertionError e) {
            throw cluster.withLogs(e);
        }
    }

    /** While a node is paused the others form a new cluster, and leave it alone in the old one. */
    private void assertAPausedNodeFindsTheNewCluster() {
        cluster.pause("r1");
        cluster.kill("r2");
        cluster.kill("r3");
        start("r3", "r2");
        cluster.awaitLeader(TestCluster.FORMING);
        cluster.resume("r1");
        cluster.awaitConverged(TestCluster.FORMING);
    }

    @Test
    @DisplayName(
            "discovery also works with TLS and a token, and reveals nothing more to other clients")
    void nodesDiscoverOneAnotherOverTls() {
        cluster = TestCluster.prepare(TlsPlan.make("forming-tls").plan());
        try {
            start("r1", "r2", "r3");
            cluster.awaitConverged(TestCluster.FORMING);
            Node node = cluster.node("r1");
            NodeClient admitted = node.client();
            ClientAccess none = admitted.access().withToken(Optional.empty());
            NodeClient stranger = new NodeClient(admitted.base(), admitted.within(), none);
            assertThat(
                            stranger.raw("GET", "/bootstrap/seed-nodes", new byte[0])
                                    .done()
                                    .path("selfNode")
                                    .asText())
                    .isEqualTo("akka://ringfence@" + node.address());
            assertThat(stranger.status()).isInstanceOf(Answer.Rejected.class);
        } catch (RuntimeException | AssertionError e) {
            throw cluster.withLogs(e);
        }
    }

    private void start(String... replicas) {
        for (String replica : replicas) {
            Node node = cluster.node(replica);
            List<String> words = new ArrayList<>(cluster.arguments(node));
            int seeds = words.indexOf("--seeds");
            words.set(seeds, "--contact-points");
            words.set(seeds + 1, contactPoints());
            node.start(words, SharedClasses.options());
        }
    }

    private String contactPoints() {
        return cluster.nodes().stream()
                .map(node -> "127.0.0.1:" + node.httpPort())
                .collect(Collectors.joining(","));
    }
}
