package io.ringfence.internal.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.values.Roster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class SeedOrderTest {
    /** Waiting for each of these seeds would take longer than the test may. */
    private static final int SEEDS = 100;

    @Test
    void aSeedThatAcceptsConnectionsIsUp() throws IOException {
        try (ServerSocket listening = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            HostPort port = new HostPort("127.0.0.1", listening.getLocalPort());
            assertThat(SeedOrder.isListening(port)).isTrue();
        }
        assertThat(SeedOrder.isListening(new HostPort("127.0.0.1", 1))).isFalse();
    }

    @Test
    @DisplayName("the last voter of a shrunk group bootstraps the cluster without waiting")
    @Timeout(60)
    void theLastVoterDoesNotWaitForOtherSeeds() throws IOException, InterruptedException {
        HostPort gone;
        HostPort own;
        try (ServerSocket one = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                ServerSocket two = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            gone = new HostPort("127.0.0.1", one.getLocalPort());
            own = new HostPort("127.0.0.1", two.getLocalPort());
        }
        Roster roster = Roster.of("g", "r1", "r2");
        List<HostPort> seeds = new ArrayList<>(Collections.nCopies(SEEDS, gone));
        seeds.add(own);
        NodePlace place =
                new NodePlace(
                        List.of(roster.group()), roster, ReplicaId.of("r2"), own.toString(), seeds);
        ShutdownSequence shutdown = ShutdownSequence.withHook(Thread.currentThread());
        try {

            assertThat(SeedOrder.inOrder(place, false, shutdown, () -> true)).startsWith(own, gone);

        } finally {
            shutdown.end();
        }
    }
}
