package io.ringfence.app.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.TestPorts;
import io.ringfence.app.command.support.Exit;
import io.ringfence.client.ClientSettings;
import io.ringfence.client.Outcome;
import io.ringfence.client.RegistryClient;
import io.ringfence.client.Watch;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands and the Java client behind a real nginx, which has to be on the PATH. */
@Tag("release")
class NginxTest extends ServedCommands {
    private static final Duration LIMIT = Duration.ofSeconds(30);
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
        String page = Files.readString(Path.of("../docs/operate/proxies.md"));
        String shown = page.split("```nginx\n", 2)[1].split("```", 2)[0];
        start(
                shown.replaceAll("10\\.0\\.0\\.\\d:8081", "NODE")
                        .replace("listen 80", "listen LISTEN"));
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

    /** Passes requests to the node, and closes the connection when the node responds to a write. */
    private static void loseResponse(ServerSocket losing) {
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
