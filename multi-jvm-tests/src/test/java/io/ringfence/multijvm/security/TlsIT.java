package io.ringfence.multijvm.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.http.internal.tls.Tls;
import io.ringfence.http.tls.Authority;
import io.ringfence.http.tls.PemFiles;
import io.ringfence.multijvm.harness.Await;
import io.ringfence.multijvm.harness.ClusterExtension;
import io.ringfence.multijvm.harness.HeapWatch;
import io.ringfence.multijvm.harness.MixedPlan;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.NodeClient;
import io.ringfence.multijvm.harness.NodeProcess;
import io.ringfence.multijvm.harness.ReplicaView;
import io.ringfence.multijvm.harness.Report;
import io.ringfence.multijvm.harness.SharesCluster;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.multijvm.harness.TlsPlan;
import io.ringfence.multijvm.harness.load.Tally;
import io.ringfence.multijvm.harness.load.WriteLoad;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Nodes that use only TLS, and unauthorized peers at their ports. {@code TimestampIT} kills their
 * leaders.
 */
@SharesCluster
class TlsIT {
    private static final Duration JOIN = TestCluster.FORMING;

    /** How long the strangers keep trying after a peer that started later has joined. */
    private static final Duration LOOK = Duration.ofSeconds(3);

    private static final Duration COMMAND = TestCluster.FORMING;
    private static final Duration CLIENT = Duration.ofSeconds(30);
    private static final int TAKEN_MAX = 16 << 20;
    private static final int ROUNDS = Integer.getInteger("rounds", 1);
    private static final String DOWNING = "is downing";

    private static final TlsPlan TLS = MixedPlan.TLS;

    @RegisterExtension static final ClusterExtension CLUSTER = new ClusterExtension(MixedPlan.PLAN);

    @Test
    @DisplayName("a peer without a certificate of the CA, or of the cluster, never joins")
    void strangersAreKeptOutOfTheCluster(TestCluster cluster) {
        long epoch = cluster.awaitConverged(TestCluster.FORMING).servingEpoch();
        Path ca = TLS.authority().certificate();
        Authority theirs = Authority.in(TLS.directory(), "theirs");
        PemFiles other = TLS.authority().issue("other", Authority.Request.of("CN=other"));
        try (Stranger plain = Stranger.plain(cluster);
                Stranger foreign = Stranger.showing(cluster, theirs.issue("foreign"), ca);
                Stranger neighbour = Stranger.showing(cluster, other, ca);
                Stranger insider = Stranger.showing(cluster, TLS.own(), ca)) {
            cluster.await("one of the cluster's own joins", JOIN, insider::isMember);
            List<Stranger> strangers = List.of(plain, foreign, neighbour);
            assertThat(Await.holds(LOOK, () -> strangers.stream().anyMatch(Stranger::isMember)))
                    .isFalse();
            for (Node node : cluster.nodes()) {
                assertThat(strangers).allMatch(s -> node.linesWith(s.address()) == 0);
                cluster.await(
                        "it logs the insider", JOIN, () -> node.linesWith(insider.address()) > 0);
                node.client().put("among-strangers/" + node.replica(), "x").done();
            }
        }
        assertThat(cluster.awaitConverged(TestCluster.FORMING).servingEpoch()).isEqualTo(epoch);
    }

    @Test
    @DisplayName("the cluster port accepts no peer without the right certificate")
    void onlyPeersCertifiedByTheCaAreAccepted(TestCluster cluster) throws IOException {
        Optional<Path> ca = Optional.of(TLS.authority().certificate());
        PemFiles foreign = Authority.in(TLS.directory(), "foreign-ca").issue("foreigner");
        int port = cluster.node("r1").port();
        try (SSLSocket socket = connect(port, Tls.context(Optional.of(TLS.own()), ca))) {
            socket.startHandshake();
        }
        for (Optional<PemFiles> shown : List.of(Optional.<PemFiles>empty(), Optional.of(foreign))) {
            try (SSLSocket socket = connect(port, Tls.context(shown, ca))) {
                assertThatThrownBy(() -> awaitEnd(socket))
                        .isInstanceOf(IOException.class)
                        .isNotInstanceOf(SocketTimeoutException.class);
            }
        }
    }

    private static SSLSocket connect(int port, SSLContext context) throws IOException {
        SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket("127.0.0.1", port);
        socket.setSoTimeout((int) TestCluster.FAILOVER.toMillis());
        return socket;
    }

    /** In TLS 1.3 a client is rejected after its handshake. An accepted client would time out. */
    private static void awaitEnd(SSLSocket socket) throws IOException {
        socket.startHandshake();
        if (socket.getInputStream().read() < 0) throw new EOFException("closed by the node");
    }

    @Test
    @DisplayName(
            "a client without the token learns only a node's health; commands can send the token")
    void onlyClientsWithTheTokenAreServed(TestCluster cluster) {
        NodeClient client = cluster.node("r1").client();
        NodeClient without =
                new NodeClient(
                        client.base(),
                        client.within(),
                        client.access().withToken(Optional.empty()));
        assertThat(without.put("k", "v").isRejected(401)).isTrue();
        assertThat(without.status().isRejected(401)).isTrue();
        assertThat(without.raw("GET", "/health/alive", new byte[0]).isDone()).isTrue();
        String[] line = {
            "status",
            "--url",
            client.base().toString(),
            "--tls-ca",
            TLS.authority().certificate().toString(),
            "--http-token-file",
            TLS.tokenFile().toString()
        };
        NodeProcess status = NodeProcess.start(List.of(line), cluster.directory(), "status");
        assertThat(status.exitCode(COMMAND)).as(status.lastLines(20)).isZero();
        assertThat(status.output()).anyMatch(text -> text.startsWith("r3"));
        for (Node node : cluster.nodes()) assertThat(node.linesWith(TlsPlan.TOKEN)).isZero();
    }

    @Test
    @DisplayName("garbage at any port is harmless: all nodes keep serving, and none is downed")
    void garbageIsHarmless(TestCluster cluster) throws IOException {
        ReplicaView before = cluster.awaitConverged(TestCluster.FORMING);
        long seed = ThreadLocalRandom.current().nextLong();
        Report.line("garbage of seed %d", seed);
        long downed = cluster.nodes().stream().mapToLong(node -> node.linesWith(DOWNING)).sum();
        HeapWatch heap = new HeapWatch(cluster);
        try (WriteLoad load = WriteLoad.startPatient(cluster, "garbage", 4, 50, CLIENT);
                Garbage garbage = new Garbage(seed)) {
            for (int round = 0; round < ROUNDS; round++) throwAt(cluster, garbage);
            load.awaitMore(50, TestCluster.FAILOVER);
            heap.sample();
            Tally tally = load.stop();
            Report.line("heap %d MiB at most; %s", heap.largestMebibytes(), tally);
            assertThat(tally.errors()).isEmpty();
            assertThat(tally.verify(cluster).servingEpoch()).isEqualTo(before.servingEpoch());
        }
        assertThat(cluster.nodes().stream().mapToLong(node -> node.linesWith(DOWNING)).sum())
                .isEqualTo(downed);
    }

    private static void throwAt(TestCluster cluster, Garbage garbage) throws IOException {
        for (Garbage.Kind kind : Garbage.Kind.values()) {
            for (Node node : cluster.nodes()) {
                assertThat(garbage.send(kind, node.port())).as("%s", kind).isLessThan(TAKEN_MAX);
                assertThat(garbage.send(kind, node.httpPort()))
                        .as("%s", kind)
                        .isLessThan(TAKEN_MAX);
            }
        }
    }
}
