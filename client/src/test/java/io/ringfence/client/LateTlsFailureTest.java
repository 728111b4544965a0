package io.ringfence.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.http.internal.tls.Tls;
import io.ringfence.http.tls.Authority;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A client can get an {@code SSLHandshakeException} after its request was delivered. Here the
 * server starts a second handshake that fails; a session ticket that the JDK rejects does the same.
 */
class LateTlsFailureTest {
    private final List<String> writes = new CopyOnWriteArrayList<>();
    private final List<IOException> failures = new CopyOnWriteArrayList<>();

    @Test
    void aWriteIsSentOnceAndItsOutcomeIsUnknown(@TempDir Path directory) throws Exception {
        Authority authority = Authority.in(directory, "ours");
        SSLContext tls = Tls.context(Optional.of(authority.issue("node")), Optional.empty());
        try (ServerSocket server =
                tls.getServerSocketFactory()
                        .createServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
            Thread serving = new Thread(() -> serve(server));
            serving.setDaemon(true);
            serving.start();
            ClientSettings settings =
                    ClientSettings.of("https://127.0.0.1:" + server.getLocalPort())
                            .withAuthority(authority.certificate())
                            .withTimeout(Duration.ofSeconds(60))
                            .withoutDiscovery();
            try (RegistryClient client = RegistryClient.connect(settings)) {
                assertThat(client.put("k", new byte[0]))
                        .as("%s", failures)
                        .isInstanceOf(Outcome.Unknown.class)
                        .asString()
                        .contains("no TLS with");
            }
        }
        assertThat(writes).hasSize(1);
    }

    private void serve(ServerSocket server) {
        while (!server.isClosed()) {
            try (SSLSocket socket = (SSLSocket) server.accept()) {
                socket.setEnabledProtocols(new String[] {"TLSv1.2"});
                respond(socket);
            } catch (IOException e) {
                failures.add(e);
            }
        }
    }

    private void respond(SSLSocket socket) throws IOException {
        var in =
                new BufferedReader(
                        new InputStreamReader(socket.getInputStream(), StandardCharsets.US_ASCII));
        String request = in.readLine();
        // The client gives up an attempt whose handshake was slow, and connects again.
        if (request == null) {
            return;
        }
        if (request.startsWith("GET")) {
            String alive = "HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: 0\r\n\r\n";
            socket.getOutputStream().write(alive.getBytes(StandardCharsets.US_ASCII));
            return;
        }
        writes.add(request);
        socket.getSession().invalidate();
        socket.setNeedClientAuth(true);
        socket.startHandshake();
        // The handshake continues, and fails, during this read.
        socket.getInputStream().transferTo(OutputStream.nullOutputStream());
    }
}
