package io.ringfence.multijvm.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.multijvm.harness.Await;
import io.ringfence.multijvm.harness.ClusterExtension;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.ReplicaView;
import io.ringfence.multijvm.harness.Report;
import io.ringfence.multijvm.harness.SharesCluster;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.multijvm.harness.TlsPlan;
import io.ringfence.multijvm.harness.load.Tally;
import io.ringfence.multijvm.harness.load.WriteLoad;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("soak")
@SharesCluster
class TlsSoakIT {
    private static final Duration LONG = Duration.ofMinutes(3);
    private static final Duration CLIENT = Duration.ofSeconds(30);

    @RegisterExtension
    static final ClusterExtension CLUSTER = new ClusterExtension(TlsPlan.make("tls-soak").plan());

    /** Whether the node reported another as unreachable, for whatever reason. */
    private static boolean misses(Node node) {
        return node.process().output().stream()
                .anyMatch(line -> line.contains("the process at") || line.contains("is downing"));
    }

    @Test
    @DisplayName("with TLS a healthy cluster keeps its members and idle connections for minutes")
    void noNodeIsSuspected(TestCluster cluster) throws IOException {
        ReplicaView before = cluster.awaitConverged(TestCluster.FORMING);
        try (Socket silent = new Socket("127.0.0.1", cluster.node("r1").port());
                WriteLoad load = WriteLoad.startPatient(cluster, "tls-soak", 2, 10, CLIENT)) {
            boolean lost =
                    Await.holds(LONG, () -> cluster.nodes().stream().anyMatch(TlsSoakIT::misses));
            Tally tally = load.stop();
            Report.line("by TLS for %s: %s", LONG, tally);
            assertThat(lost).as(cluster.describe()).isFalse();
            assertThat(tally.errors()).isEmpty();
            tally.verify(cluster.node("r1").client());
            silent.setSoTimeout(1_000);
            assertThatThrownBy(silent.getInputStream()::read)
                    .as("a line like those between nodes is still open")
                    .isInstanceOf(SocketTimeoutException.class);
        }
        assertThat(cluster.awaitConverged(TestCluster.FORMING).servingEpoch())
                .isEqualTo(before.servingEpoch());
    }
}
