package io.ringfence.app.internal.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.TestPorts;
import java.io.IOException;
import java.net.BindException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

class PortProbeTest {
    private static final int PROBES = 2_000;

    private final InetSocketAddress address = new InetSocketAddress("127.0.0.1", TestPorts.free());

    private Socket connect() throws IOException {
        return new Socket(address.getAddress(), address.getPort());
    }

    private Void probeRepeatedly() throws IOException {
        for (int i = 0; i < PROBES; i++) PortProbe.requireFree(address);
        return null;
    }

    @Test
    void clientsAreRefusedDuringAProbe() throws Exception {
        FutureTask<Void> probes = new FutureTask<>(this::probeRepeatedly);
        // The first attempt loads classes, which takes longer than all probes.
        assertRefused();
        new Thread(probes).start();
        while (!probes.isDone()) assertRefused();
        probes.get();
    }

    private void assertRefused() {
        assertThatThrownBy(() -> connect().close()).isInstanceOf(ConnectException.class);
    }

    @Test
    void aPortIsFreeAsSoonAsItsServerHasClosed() throws IOException {
        try (ServerSocket server = new ServerSocket(address.getPort(), 1, address.getAddress());
                Socket client = connect()) {
            assertThatThrownBy(() -> PortProbe.requireFree(address))
                    .isInstanceOf(BindException.class);
            // The side that closes first stays in TIME_WAIT.
            server.accept().close();
            assertThat(client.getInputStream().read()).isNegative();
        }
        assertThatCode(() -> PortProbe.requireFree(address)).doesNotThrowAnyException();
    }
}
