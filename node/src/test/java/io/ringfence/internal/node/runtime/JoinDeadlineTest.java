package io.ringfence.internal.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class JoinDeadlineTest {
    private static final String PATH = "akka.cluster.shutdown-after-unsuccessful-join-seed-nodes";
    private static final Config LIMITED = ConfigFactory.parseMap(Map.of(PATH, "15 s"));
    private static final Duration TIMEOUT = Duration.ofSeconds(15);
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    /** A port that was just closed may still be open in a process that another test is starting. */
    private static final int CLOSED_PORT = 1;

    @Test
    void aNodeKeepsJoiningWhileTheFirstSeedRuns() throws IOException {
        HttpServer running = HttpServer.create(new InetSocketAddress(LOOPBACK, 0), 0);
        running.start();
        try {
            JoinDeadline deadline = JoinDeadline.of(LIMITED, at(running.getAddress().getPort()), 1);

            assertThat(deadline.hasPassed(TIMEOUT)).isFalse();
            assertThat(deadline.configure(LIMITED).getDuration(PATH)).hasSeconds(45);
        } finally {
            running.stop(0);
        }
    }

    @Test
    void aNodeGivesUpIfTheFirstSeedIsPausedOrDown() throws IOException {
        try (ServerSocket paused = new ServerSocket(0, 9, LOOPBACK)) {
            JoinDeadline deadline = JoinDeadline.of(LIMITED, at(paused.getLocalPort()), 1);
            assertThat(deadline.hasPassed(TIMEOUT)).isTrue();
        }
        JoinDeadline down = JoinDeadline.of(LIMITED, at(CLOSED_PORT), 1);
        assertThat(down.hasPassed(TIMEOUT)).isTrue();
        assertThat(down.hasPassed(TIMEOUT.minusMillis(1))).isFalse();
    }

    @Test
    void aNodeWithManyGroupsHasMoreTimeToJoin() {
        assertThat(JoinDeadline.of(LIMITED, List.of(), 24).configure(LIMITED).getDuration(PATH))
                .hasSeconds(38);
    }

    @Test
    void theTimeoutCanBeTurnedOff() {
        Config unlimited = ConfigFactory.parseMap(Map.of(PATH, "off"));
        JoinDeadline deadline = JoinDeadline.of(unlimited, at(CLOSED_PORT), 24);

        assertThat(deadline.configure(unlimited)).isEqualTo(unlimited);
        assertThat(deadline.hasPassed(Duration.ofDays(1))).isFalse();
    }

    private static List<HostPort> at(int port) {
        return List.of(new HostPort(LOOPBACK.getHostAddress(), port));
    }
}
