package io.ringfence.app.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.TestPorts;
import io.ringfence.app.command.FaultyNode.Fault;
import io.ringfence.app.internal.support.Exit;
import io.ringfence.client.ClientSettings;
import io.ringfence.client.Outcome;
import io.ringfence.client.RegistryClient;
import io.ringfence.client.Watch;
import io.ringfence.http.HttpGroup;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands and the Java client behind a real nginx, which has to be on the PATH. */
@Tag("release")
class NginxTest extends ServedCommands {
    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final HttpClient CLIENT =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final byte[] ONE = {'1'};
    private static final String FRAME =
            """
            daemon off; master_process off; pid nginx.pid; error_log stderr; events {}
            http {
              access_log off; client_body_temp_path body; proxy_temp_path proxy;
              fastcgi_temp_path a; uwsgi_temp_path b; scgi_temp_path c;
              %s
            }
            """;

    @TempDir Path directory;

    private Process nginx;
    private String url;

    @AfterEach
    void stop() throws InterruptedException {
        if (nginx != null) nginx.destroyForcibly().waitFor();
    }

    @Test
    void anErrorPageIsNeitherDoneNorAValue() throws IOException {
        Files.writeString(directory.resolve("sorry.html"), "<p>Sorry</p>");
        start(
                """
                server {
                  listen LISTEN;
                  error_page 502 =200 /sorry.html;
                  location = /sorry.html { root .; }
                  location / { proxy_pass http://127.0.0.1:%d; }
                }
                """
                        .formatted(TestPorts.free()));
        assertThat(command(url, "get", "k")).isEqualTo(Exit.REJECTED);
        assertThat(terminal.out()).isEmpty();
        assertThat(terminal.err()).contains("is not from a Ringfence node");
        assertThat(command(url, "put", "k", "1")).isEqualTo(Exit.UNKNOWN);
        try (RegistryClient client = client(url, Duration.ofSeconds(2))) {
            assertThat(client.put("k", ONE)).isNotInstanceOf(Outcome.Done.class);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"308 http://127.0.0.1/", "502"})
    void aReadThatMeetsTheProxyIsNotUnknown(String response) throws IOException {
        start("server { listen LISTEN; return " + response + "; }");
        assertThat(command(url, "get", "k")).isEqualTo(Exit.REJECTED);
        assertThat(terminal.err()).contains(response.substring(0, 3)).doesNotContain("unknown");
    }

    @Test
    void aKeyThatTheProxyHasChangedIsRejected() throws IOException {
        start("server { listen LISTEN; location /kv/ { proxy_pass http://NODE/; } }");
        assertThat(command(url + "/kv", "put", "https://x", "1")).isEqualTo(Exit.REJECTED);
        assertThat(terminal.err()).contains("a proxy changed the path");
        assertThat(run("get", "https:/x")).isEqualTo(Exit.REJECTED);
        assertThat(command(url + "/kv", "put", "a b/c.d", "1")).isEqualTo(Exit.OK);
    }

    @Test
    void aWriteWhoseResponseIsLostIsNotRepeated() throws IOException {
        try (ServerSocket losing = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            start(
                    """
                    upstream nodes { server 127.0.0.1:%d; server NODE backup; }
                    server { listen LISTEN; location / { proxy_pass http://nodes; } }
                    """
                            .formatted(losing.getLocalPort()));
            CompletableFuture<Void> lost = CompletableFuture.runAsync(() -> loseResponse(losing));
            assertThat(command(url, "put", "once", "1", "--if-absent")).isEqualTo(Exit.UNKNOWN);
            assertThat(lost).succeedsWithin(LIMIT);
        }
        assertThat(run("get", "once")).isEqualTo(Exit.OK);
    }

    @Test
    void theConfigurationOfTheManualPassesEverything() throws IOException {
        startAsInTheManual(group().port(), group().port(), group().port());
        String prefixed = url + "/ringfence";
        try (RegistryClient client = client(prefixed, LIMIT);
                Watch watch = client.watch("").orElseThrow()) {
            for (String key : new String[] {"https://y", "a/../b", "/c?d#e %41\u00e9"}) {
                assertThat(command(prefixed, "put", key, "1")).as(terminal.err()).isZero();
                assertThat(watch.next(LIMIT).orElseThrow().get(0).key()).isEqualTo(key);
                assertThat(client.get(key).orElseThrow()).isPresent();
            }
        }
        assertThat(command(prefixed, "lease", "acquire", "a/b", "--holder", "me")).isZero();
    }

    @Test
    void aNodeThatRespondsWith503GetsNoRequests() throws Exception {
        try (HttpGroup starting = new HttpGroup()) {
            assertThat(starting.get("/v1/registry").status()).isEqualTo(503);
            startAsInTheManual(starting.port(), group().port(), group().port());
            assertThatAllRequestsSucceed();
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"EXITED", "DEAD", "HUNG"})
    void aNodeThatDoesNotRespondGetsNoRequests(Fault fault) throws Exception {
        try (FaultyNode faulty = new FaultyNode(fault)) {
            startAsInTheManual(faulty.port(), group().port(), group().port());
            assertThatAllRequestsSucceed();
        }
    }

    private void assertThatAllRequestsSucceed() throws Exception {
        List<Integer> statuses = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            statuses.add(send("PUT", "/v1/registry/spared").statusCode());
            statuses.add(send("GET", "/v1/registry/spared").statusCode());
            statuses.add(send("DELETE", "/v1/registry/spared").statusCode());
            statuses.add(send("POST", "/v1/timestamps").statusCode());
        }
        assertThat(statuses).containsOnly(200);
    }

    @ParameterizedTest
    @ValueSource(strings = {"PUT", "DELETE", "POST"})
    void theConfigurationOfTheManualSendsAWriteOnce(String method) throws Exception {
        try (FaultyNode losing = new FaultyNode(Fault.LOSES_RESPONSES)) {
            startAsInTheManual(losing.port(), losing.port(), losing.port());
            assertThat(send(method, "/v1/registry/k").statusCode()).isEqualTo(502);
            assertThat(losing.received()).containsExactly(method + " /v1/registry/k HTTP/1.1");
        }
    }

    @Test
    void withoutALeaderARunningNodeExplainsItselfAndServesAgainAtOnce() throws Exception {
        try (HttpGroup starting = new HttpGroup();
                FaultyNode exited = new FaultyNode(Fault.EXITED)) {
            startAsInTheManual(exited.port(), starting.port(), exited.port());
            for (int i = 0; i < 3; i++) {
                assertThat(send("PUT", "/v1/registry/k").body())
                        .contains("\"outcome\":\"rejected\"", "the node is starting");
                assertThat(send("GET", "/").statusCode()).isEqualTo(200);
            }
            starting.goesUp();
            assertThatAllRequestsSucceed();
        }
    }

    /** The read waits for an entry that never comes, longer than a health check may take. */
    @Test
    void aWaitingReadAndAnIdleWatchOutliveTheTimeoutOfHealthChecks() throws Exception {
        startAsInTheManual(group().port(), group().port(), group().port());
        try (var watch = CLIENT.send(request("GET", "/v1/watch"), BodyHandlers.ofLines()).body()) {
            String waiting = "/v1/registry/k?consistency=at-least&index=1000000&timeout=3s";
            assertThat(send("GET", waiting).headers().firstValue("Ringfence-Api")).isPresent();
            assertThat(send("PUT", "/v1/registry/late").statusCode()).isEqualTo(200);
            assertThat(CompletableFuture.supplyAsync(() -> watch.anyMatch(l -> l.contains("late"))))
                    .succeedsWithin(LIMIT)
                    .isEqualTo(true);
        }
    }

    private HttpResponse<String> send(String method, String path) throws Exception {
        return CLIENT.send(request(method, path), BodyHandlers.ofString());
    }

    /** A plain request, without the headers by which Ringfence's clients protect themselves. */
    private HttpRequest request(String method, String path) {
        return HttpRequest.newBuilder(URI.create(url + "/ringfence" + path))
                .method(method, BodyPublishers.ofString(method.equals("PUT") ? "1" : ""))
                .timeout(LIMIT)
                .build();
    }

    private void startAsInTheManual(int... ports) throws IOException {
        String page = Files.readString(Path.of("../docs/server/proxies.md"));
        String shown = page.split("```nginx\n", 2)[1].split("```", 2)[0];
        start(
                Pattern.compile("10\\.0\\.0\\.(\\d):8081")
                        .matcher(shown.replace("listen 80", "listen LISTEN"))
                        .replaceAll(
                                node -> "127.0.0.1:" + ports[Integer.parseInt(node.group(1)) - 1]));
    }

    /** Passes requests to the node, and closes the connection when the node responds to a write. */
    private void loseResponse(ServerSocket losing) {
        for (boolean write = false; !write; ) {
            try (Socket proxy = losing.accept();
                    Socket node = new Socket("127.0.0.1", group().port())) {
                StringBuilder request = new StringBuilder();
                while (!request.toString().endsWith("\r\n\r\n")) {
                    request.append((char) proxy.getInputStream().read());
                }
                write = !request.toString().startsWith("GET");
                if (write) request.append((char) proxy.getInputStream().read());
                node.getOutputStream()
                        .write(request.toString().getBytes(StandardCharsets.ISO_8859_1));
                if (write) assertThat(node.getInputStream().read()).isEqualTo('H');
                else node.getInputStream().transferTo(proxy.getOutputStream());
            } catch (IOException e) {
                throw new AssertionError(e);
            }
        }
    }

    private void start(String servers) throws IOException {
        int port = TestPorts.free();
        url = "http://127.0.0.1:" + port;
        String text =
                servers.replace("LISTEN", "127.0.0.1:" + port)
                        .replace("NODE", "127.0.0.1:" + group().port());
        Path file = Files.writeString(directory.resolve("nginx.conf"), FRAME.formatted(text));
        nginx =
                new ProcessBuilder("nginx", "-e", "stderr", "-p", directory + "/", "-c", "" + file)
                        .redirectError(directory.resolve("log").toFile())
                        .start();
        group().eventually(() -> assertThat(directory.resolve("nginx.pid")).as(this::log).exists());
    }

    private String log() {
        return assertThat(directory.resolve("log")).content().actual();
    }

    private int command(String at, String... line) {
        return terminal.run(Map.of("RINGFENCE_URL", at, "RINGFENCE_TIMEOUT", "30s"), line);
    }

    private static RegistryClient client(String at, Duration timeout) {
        return RegistryClient.connect(
                ClientSettings.of(at).withTimeout(timeout).withoutDiscovery());
    }
}
