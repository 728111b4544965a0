package io.ringfence.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Clients that keep their connections open, whatever the response. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ConnectionsHttpTest {
    private static final int CONNECTIONS = 50;

    /** The limit that {@link HttpGroup} sets. */
    private static final int WATCHES = 20;

    private static final String ALIVE = "GET /health/alive HTTP/1.1\nHost: x\n\n";
    private static final String WATCH = "GET /v1/watch?from=1 HTTP/1.1\nHost: x\n\n";

    private static final String PUT =
            "PUT /v1/registry/beside HTTP/1.1\nHost: x\nContent-Length: 4\n\nthem";

    /** A connection that only the server closes. */
    private static final class Client implements AutoCloseable {
        private final Socket socket;
        private final BufferedReader lines;

        Client(int port) throws IOException {
            socket = new Socket("127.0.0.1", port);
            socket.setSoTimeout(45_000);
            lines = new BufferedReader(new InputStreamReader(socket.getInputStream(), ISO_8859_1));
        }

        void send(String request) throws IOException {
            socket.getOutputStream().write(request.replace("\n", "\r\n").getBytes(ISO_8859_1));
        }

        /** The next matching line; null if the server closes the connection first. */
        String next(Predicate<String> wanted) throws IOException {
            String line = lines.readLine();
            while (line != null && !wanted.test(line)) line = lines.readLine();
            return line;
        }

        /**
         * The status of the next response, which may start in the last line of the previous one.
         */
        String status() throws IOException {
            String line = next(l -> l.contains("HTTP/1.1 "));
            return line == null ? "disconnected" : line.substring(line.indexOf("HTTP/1.1 "));
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }

    private static HttpGroup serving() {
        HttpGroup group = HttpGroup.serving("ringfence.http.max-connections = " + CONNECTIONS);
        assertThat(group.put("/v1/registry/ready?timeout=30s", "x").status()).isEqualTo(200);
        return group;
    }

    /** A new client that has received its first response. */
    private static Client asking(int port) throws IOException {
        Client client = new Client(port);
        client.send(ALIVE);
        assertThat(client.status()).startsWith("HTTP/1.1 ");
        return client;
    }

    private static void assertOthersAreAnswered(int port) throws IOException {
        try (Client client = new Client(port)) {
            client.send(ALIVE);
            assertThat(client.status()).isEqualTo("HTTP/1.1 200 OK");
            client.send(PUT);
            assertThat(client.status()).isEqualTo("HTTP/1.1 200 OK");
        }
    }

    @Test
    @DisplayName("after a watch has ended, the next request on its connection is answered")
    void afterAStreamTheNextRequestIsAnswered() throws IOException {
        try (HttpGroup group = serving();
                Client client = new Client(group.port())) {
            client.send(WATCH);
            assertThat(client.status()).isEqualTo("HTTP/1.1 200 OK");
            group.leave();
            assertThat(client.next("event: end"::equals)).isNotNull();
            assertThat(client.next("0"::equals)).isNotNull();
            client.send(ALIVE);
            assertThat(client.status()).isNotNull();
            assertThat(client.next(""::equals)).isNotNull();
            // The connection counts as idle again, and is evicted for others.
            List<Client> others = new ArrayList<>();
            for (int i = 0; i < CONNECTIONS; i++) others.add(asking(group.port()));
            assertThat(client.next(line -> false)).isNull();
            for (Client other : others) other.close();
        }
    }

    @Test
    @DisplayName("a burst of more watches than connections does not lock out other clients")
    void excessWatchesAreRejectedAndDisconnected() throws IOException {
        try (HttpGroup group = serving()) {
            assertRoomBesideWatches(group.port(), 3 * CONNECTIONS);
        }
    }

    /** None of the watching clients disconnects. */
    private static void assertRoomBesideWatches(int port, int count) throws IOException {
        List<Client> clients = new ArrayList<>();
        try {
            for (int i = 0; i < count; i++) {
                clients.add(new Client(port));
                clients.get(i).send(WATCH);
            }
            int taken = 0;
            for (Client client : clients) {
                String status = client.status();
                if (status.equals("HTTP/1.1 200 OK")) {
                    taken++;
                } else {
                    assertThat(status).isEqualTo("HTTP/1.1 503 Service Unavailable");
                    assertThat(client.next(line -> false)).as("disconnected").isNull();
                }
            }
            assertThat(taken).isEqualTo(WATCHES);
            assertOthersAreAnswered(port);
        } finally {
            for (Client client : clients) client.close();
        }
    }

    @Test
    void busyConnectionsHaveALimitToo() throws IOException {
        String unfinished =
                """
                PUT /v1/registry/slow?timeout=30s HTTP/1.1
                Host: x
                Content-Length: 9
                Expect: 100-continue

                """;
        List<Client> clients = new ArrayList<>();
        try (HttpGroup group = serving()) {
            try {
                for (int i = 0; i <= 2 * CONNECTIONS; i++) {
                    clients.add(new Client(group.port()));
                    clients.get(i).send(unfinished);
                    String expected = i < 2 * CONNECTIONS ? "100" : "429";
                    assertThat(clients.get(i).status()).startsWith("HTTP/1.1 " + expected);
                }
            } finally {
                for (Client client : clients) client.close();
            }
            group.eventually(() -> assertThat(group.get("/health/alive").status()).isEqualTo(200));
        }
    }

    @Test
    void idleConnectionsAreEvicted() throws IOException {
        List<Client> clients = new ArrayList<>();
        try (HttpGroup group = serving()) {
            for (int i = 0; i < 3 * CONNECTIONS; i++) {
                clients.add(new Client(group.port()));
                clients.get(i).send(i % 2 == 0 ? ALIVE : "");
            }
            assertOthersAreAnswered(group.port());
        } finally {
            for (Client client : clients) client.close();
        }
    }
}
