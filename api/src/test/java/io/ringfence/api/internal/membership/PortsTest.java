package io.ringfence.api.internal.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.SocketException;
import org.junit.jupiter.api.Test;

class PortsTest {
    /** The exception messages are those of Linux. */
    @Test
    void aSeedWithoutARouteIsDown() {
        assertThat(Ports.isReset(new SocketException("Connection reset"))).isTrue();
        assertThat(Ports.isReset(new SocketException("Connection reset by peer"))).isTrue();
        assertThat(Ports.isReset(new SocketException("Network is unreachable"))).isFalse();
        assertThat(Ports.isReset(new SocketException("Network is down"))).isFalse();
        assertThat(Ports.isReset(new SocketException())).isFalse();
    }
}
