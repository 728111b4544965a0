package io.ringfence.internal.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.hc.client5.http.DnsResolver;
import org.apache.hc.client5.http.SystemDefaultDnsResolver;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Requests to a server that responds with the given bytes, each on a connection of its own. */
@Timeout(60)
@Isolated("replaces the default proxy selector")
class ConnectionsTest {
    private static final Duration LONG = Duration.ofSeconds(30);
    private static final Duration SHORT = Duration.ofMillis(300);
    private static final String ONE = "HTTP/1.1 200 OK\r\nContent-Length: 1\r\n\r\n1";

    private final Connections connections = new Connections(Optional.empty());
    private ServerSocket server;

    private interface Serving {
        void serve(BufferedReader in, OutputStream out) throws IOException;
    }

    @BeforeEach
    void listen() throws IOException {
        server = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
    }

    @AfterEach
    void close() throws IOException {
        connections.close();
        server.close();
    }

    private URI node() {
        return URI.create("http://127.0.0.1:" + server.getLocalPort());
    }

    /** Serves the next connection. */
    private CompletableFuture<Void> serving(Serving serving) {
        return CompletableFuture.runAsync(
                () -> {
                    try (Socket client = server.accept()) {
                        serving.serve(
                                new BufferedReader(
                                        new InputStreamReader(client.getInputStream(), ISO_8859_1)),
                                client.getOutputStream());
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                });
    }

    private static String asked(BufferedReader in) throws IOException {
        StringBuilder asked = new StringBuilder();
        for (String line = in.readLine(); !line.isEmpty(); line = in.readLine()) {
            asked.append(line).append('|');
        }
        return asked.toString();
    }

    private void answering(String answer) {
        serving(
                (in, out) -> {
                    asked(in);
                    out.write(answer.getBytes(ISO_8859_1));
                });
    }

    private HttpResponse get(Duration within) throws IOException {
        return connections.send(node(), HttpRequest.get("/v1/a?x=%20"), within);
    }

    /** On a busy machine the short timeout may elapse before the connection is established. */
    private void assertTimesOut(HttpRequest request) {
        Throwable failure = catchThrowable(() -> connections.send(node(), request, SHORT));
        if (failure instanceof NotSent) {
            failure =
                    catchThrowable(() -> connections.send(node(), request, SHORT.multipliedBy(20)));
        }
        assertThat(failure).isInstanceOf(SocketTimeoutException.class);
    }

    @Test
    void aRequestHasItsHeadersAndItsBody() throws IOException {
        CompletableFuture<String> asked = new CompletableFuture<>();
        serving(
                (in, out) -> {
                    asked.complete(asked(in));
                    out.write("HTTP/1.1 204 No Content\r\n\r\n".getBytes(ISO_8859_1));
                });
        HttpRequest request = HttpRequest.get("/v1/a?x=%20").as("PUT").header("If-Match", "\"1\"");
        connections.send(URI.create(node() + "/below"), request.body(new byte[3]), LONG);
        assertThat(asked.join())
                .startsWith("PUT /below/v1/a?x=%20 HTTP/1.1|")
                .contains("|Host: 127.0.0.1:", "|If-Match: \"1\"|", "|Content-Length: 3|");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a b", "a\r\nX: y", "a\u00e9"})
    void charactersThatBreakTheFramingAreRejected(String text) {
        assertThatThrownBy(() -> HttpRequest.get("/" + text))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> HttpRequest.get("/").header("X", text + "\n"))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "SSH-2.0-x~~",
                "HTTP/1.1 200 OK~Content-Length: 9~~abc",
                "HTTP/1.1 200 OK~Content-Length: x~~abc",
                "HTTP/1.1 200 OK~Transfer-Encoding: chunked~~3~ab"
            })
    void aMalformedOrTruncatedResponseIsLost(String answer) {
        answering(answer.replace("~", "\r\n"));
        assertThatThrownBy(() -> get(LONG))
                .isInstanceOf(IOException.class)
                .isNotInstanceOfAny(NotSent.class, SocketTimeoutException.class);
    }

    @Test
    void theSecondAddressOfANameIsTried() throws IOException {
        answering(ONE);
        DnsResolver twoAddresses =
                new SystemDefaultDnsResolver() {
                    @Override
                    public InetAddress[] resolve(String host) throws UnknownHostException {
                        return new InetAddress[] {
                            InetAddress.getByName("127.0.0.2"), server.getInetAddress()
                        };
                    }
                };
        try (Connections named = new Connections(Optional.empty(), twoAddresses, LONG)) {
            URI node = URI.create("http://node.invalid:" + server.getLocalPort());
            assertThat(named.send(node, HttpRequest.get("/"), LONG).text()).isEqualTo("1");
        }
    }

    @Test
    void aRequestWithoutAResponseTimesOut() {
        CompletableFuture<Void> over = new CompletableFuture<>();
        serving(
                (in, out) -> {
                    asked(in);
                    out.write(
                            "HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nabc".getBytes(ISO_8859_1));
                    over.join();
                });
        assertTimesOut(HttpRequest.get("/"));
        over.complete(null);
    }

    /**
     * Like a suspended process. Repeated, because only some timers fire just before the deadline.
     */
    @RepeatedTest(15)
    @Tag("ci")
    void aRequestThatTheServerNeverReadsTimesOut() {
        CompletableFuture<Void> over = new CompletableFuture<>();
        serving((in, out) -> over.join());
        HttpRequest large = HttpRequest.get("/").as("PUT").body(new byte[32 << 20]);
        assertTimesOut(large);
        over.complete(null);
    }

    @Test
    void aConnectionIsReusedUntilTheServerClosesIt() throws IOException {
        CompletableFuture<Void> end = new CompletableFuture<>();
        CompletableFuture<Void> first =
                serving(
                        (in, out) -> {
                            for (int i = 0; i < 2; i++) {
                                asked(in);
                                out.write(ONE.getBytes(ISO_8859_1));
                            }
                            end.join();
                        });
        get(LONG);
        get(LONG);
        end.complete(null);
        first.join();
        answering(ONE.replaceFirst("1$", "2"));
        assertThat(get(LONG).body()).isEqualTo(new byte[] {'2'});
    }

    @Test
    void anIdleConnectionIsClosed() throws IOException {
        CompletableFuture<Void> closed =
                serving(
                        (in, out) -> {
                            asked(in);
                            out.write(ONE.getBytes(ISO_8859_1));
                            assertThat(in.read()).isNegative();
                        });
        Duration idleMax = Duration.ofMillis(20);
        try (Connections evicting =
                new Connections(Optional.empty(), SystemDefaultDnsResolver.INSTANCE, idleMax)) {
            evicting.send(node(), HttpRequest.get("/"), LONG);
            assertThat(closed).succeedsWithin(LONG);
        }
    }

    @Test
    void aStreamOutlivesItsRequestTimeout() throws Exception {
        CompletableFuture<Void> over = new CompletableFuture<>();
        serving(
                (in, out) -> {
                    asked(in);
                    out.write("HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\na".getBytes(ISO_8859_1));
                    over.join();
                    out.write('b');
                });
        Duration opening = Duration.ofSeconds(2);
        try (HttpStream stream = connections.open(node(), HttpRequest.get("/"), opening);
                InputStream body = stream.body(LONG)) {
            assertThat(body.read()).isEqualTo('a');
            over.completeOnTimeout(null, opening.plus(SHORT).toMillis(), TimeUnit.MILLISECONDS)
                    .join();
            assertThat(body.read()).isEqualTo('b');
        }
    }

    @Test
    void anIdleStreamTimesOut() throws IOException {
        CompletableFuture<Void> over = new CompletableFuture<>();
        serving(
                (in, out) -> {
                    asked(in);
                    out.write("HTTP/1.1 200 OK\r\n\r\n12".getBytes(ISO_8859_1));
                    over.join();
                });
        try (HttpStream stream = connections.open(node(), HttpRequest.get("/"), LONG);
                InputStream body = stream.body(SHORT)) {
            assertThat(body.readNBytes(2)).containsExactly('1', '2');
            assertThatThrownBy(body::read).isInstanceOf(SocketTimeoutException.class);
        }
        over.complete(null);
    }

    @Test
    void aRefusedConnectionMeansThatNothingWasSent() throws IOException {
        server.close();
        assertThatThrownBy(() -> get(LONG)).isInstanceOf(NotSent.class);
    }

    @Test
    void theProxySettingsOfTheJvmAreUsed() throws IOException {
        ProxySelector before = ProxySelector.getDefault();
        ProxySelector.setDefault(new AtTheServer());
        CompletableFuture<String> asked = new CompletableFuture<>();
        serving(
                (in, out) -> {
                    asked.complete(asked(in));
                    out.write(ONE.getBytes(ISO_8859_1));
                });
        try {
            connections.send(URI.create("http://node.invalid:1"), HttpRequest.get("/a"), LONG);
        } finally {
            ProxySelector.setDefault(before);
        }
        assertThat(asked.join())
                .startsWith("GET http://node.invalid:1/a HTTP/1.1|Host: node.invalid:1|");
    }

    private final class AtTheServer extends ProxySelector {
        @Override
        public List<Proxy> select(URI uri) {
            return List.of(
                    new Proxy(
                            Proxy.Type.HTTP,
                            InetSocketAddress.createUnresolved(
                                    "127.0.0.1", server.getLocalPort())));
        }

        @Override
        public void connectFailed(URI uri, SocketAddress address, IOException failure) {
            throw new AssertionError(failure);
        }
    }
}
