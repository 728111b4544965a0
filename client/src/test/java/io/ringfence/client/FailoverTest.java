package io.ringfence.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.ringfence.TestPorts;
import io.ringfence.client.Outcome.Rejected;
import io.ringfence.http.HttpGroup;
import io.ringfence.http.HttpListening;
import io.ringfence.internal.client.Deadline;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Nodes that go down, and a group that is temporarily unavailable. */
class FailoverTest {
    private static final Duration WITHIN = Duration.ofSeconds(30);

    @AutoClose private static final HttpGroup NODE = HttpGroup.serving();

    private RegistryClient connect(String... nodes) {
        return RegistryClient.connect(ClientSettings.of(nodes).withTimeout(WITHIN));
    }

    private static List<Change> next(Watch watch) {
        return watch.next(WITHIN).orElseThrow();
    }

    @Test
    @SuppressWarnings("try") // the test closes the first server early
    void theClientFailsOverToADiscoveredNode() {
        int port = TestPorts.free();
        String page = "ringfence.status.page = \"http://127.0.0.1:%d\"".formatted(port);
        try (HttpGroup second = HttpGroup.serving(HttpListening.at("127.0.0.1", port), page);
                var first = second.listen(HttpListening.at("127.0.0.1", 0));
                RegistryClient client = connect(first.urlAt("127.0.0.1"))) {
            Watch watch = client.watch("w/").orElseThrow();
            client.put("w/1", "before").orElseThrow();
            client.put("other", "x").orElseThrow();
            List<Change> seen = new ArrayList<>(next(watch));
            Deadline deadline = Deadline.in(WITHIN);
            while (client.nodes().size() < 2 && !deadline.isOver()) client.get("other");
            assertThat(client.nodes())
                    .containsExactly(
                            URI.create(first.urlAt("127.0.0.1")), URI.create(second.url()));

            first.close();
            client.put("w/2", "after").orElseThrow();
            client.delete("w/1").orElseThrow();
            seen.addAll(next(watch));
            seen.addAll(next(watch));
            assertThat(seen).extracting(Change::key).containsExactly("w/1", "w/2", "w/1");
            assertThat(seen.get(1).value().orElseThrow().text()).isEqualTo("after");
            assertThat(seen.get(2).value()).isEmpty();
            assertThat(watch.position()).isEqualTo(seen.get(2).at().index() + 1);
        }
    }

    @Test
    void theClientTriesTheNextAddressIfAConnectionIsRefused() throws IOException {
        try (RegistryClient client = connect("http://127.0.0.1:" + TestPorts.free(), NODE.url())) {
            client.put("k", "v").orElseThrow();
            assertThat(client.get("k").orElseThrow().orElseThrow().text()).isEqualTo("v");
        }
    }

    /** Like a host behind some firewalls, or a suspended process. */
    @Test
    void aWriteSkipsANodeThatAcceptsConnectionsButNeverResponds() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            String first = "http://127.0.0.1:" + silent.getLocalPort();
            try (RegistryClient client = connect(first, NODE.url())) {
                client.put("k", "v").orElseThrow();
                assertThat(client.get("k").orElseThrow().orElseThrow().text()).isEqualTo("v");
            }
            try (RegistryClient client = RegistryClient.connect(first)) {
                Registry hasty = client.withTimeout(Duration.ofMillis(300));
                assertThat(hasty.put("k", "v")).isInstanceOf(Rejected.class);
            }
        }
    }

    @Test
    void aRequestIsRejectedInTimeIfNoNodeIsReachable() throws IOException {
        String nobody = "http://127.0.0.1:" + TestPorts.free();
        try (RegistryClient client = RegistryClient.connect(nobody)) {
            Registry hasty = client.withTimeout(Duration.ofMillis(300));
            Outcome<EntryId> outcome = hasty.put("k", "v");
            assertThat(outcome).isInstanceOf(Rejected.class);
            assertThat(((Rejected<EntryId>) outcome).rejection())
                    .isInstanceOf(Rejection.NotServing.class);
            assertThat(hasty.get("k")).isInstanceOf(Rejected.class);
        }
    }

    @Test
    void aWriteWaitsUntilTheGroupServesAgain() throws Throwable {
        try (RegistryClient client = connect(NODE.url())) {
            client.put("k", "1").orElseThrow();
            FutureTask<Outcome<EntryId>> waiting = new FutureTask<>(() -> client.put("k", "2"));
            NODE.whileDown(
                    () -> {
                        Registry hasty = client.withTimeout(Duration.ofMillis(200));
                        Outcome<EntryId> outcome = hasty.put("k", "no");
                        // On a busy machine the rejection may come late. The client then checks
                        // the node before it sends another write.
                        if (outcome instanceof Outcome.Unknown<EntryId> unknown) {
                            assertThat(unknown.reason()).contains("did not answer within");
                            outcome = hasty.put("k", "no");
                        }
                        assertThat(outcome).isInstanceOf(Rejected.class);
                        new Thread(waiting).start();
                    });
            waiting.get(WITHIN.toSeconds(), TimeUnit.SECONDS).orElseThrow();
            assertThat(client.get("k").orElseThrow().orElseThrow().text()).isEqualTo("2");
        }
    }

    /** Its response is not a result, although the status is 200. */
    @Test
    void aServerThatIsNotANodeIsSkipped() throws IOException {
        HttpServer other =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        other.createContext("/", FailoverTest::welcome);
        other.start();
        String address = "http://127.0.0.1:" + other.getAddress().getPort();
        try (RegistryClient client = connect(address, NODE.url())) {
            assertThat(client.get("absent").orElseThrow()).isEmpty();
        } finally {
            other.stop(0);
        }
    }

    private static void welcome(HttpExchange exchange) throws IOException {
        try (exchange) {
            byte[] page = "<html>Welcome</html>".getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, page.length);
            exchange.getResponseBody().write(page);
        }
    }
}
