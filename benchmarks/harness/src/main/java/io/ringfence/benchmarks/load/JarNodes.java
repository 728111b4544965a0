package io.ringfence.benchmarks.load;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Three nodes of a Ringfence jar, started by {@code java -Xmx512m -jar} with the profile {@code
 * fast}. Only HTTP is used, so the jar may be of any release.
 */
final class JarNodes implements Peer {
    private static final int CLUSTER = 0;
    private static final int HTTP = 1;
    private static final int OK = 200;
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Pattern TERM = Pattern.compile("\"term\":(\\d+)");

    private final Path jar;
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    JarNodes(Path jar) {
        this.jar = jar;
    }

    @Override
    public int portsPerServer() {
        return 2;
    }

    @Override
    public List<String> server(int index, Site site) {
        return List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx512m",
                "-jar",
                jar.toString(),
                "node",
                "--stop-at-end-of-input",
                "--profile=fast",
                "--replica=r" + index,
                "--voters=r0,r1,r2",
                "--host=" + Site.HOST,
                "--port=" + site.port(index, CLUSTER),
                "--seeds=" + String.join(",", site.addresses(CLUSTER)),
                "--http-port=" + site.port(index, HTTP),
                "--data-dir=" + site.directory(index).resolve("data"));
    }

    @Override
    public Client connect(Site site) {
        return client(site, 0);
    }

    /** A client whose requests all go to that node. */
    Client client(Site site, int server) {
        return new Client() {
            @Override
            public CompletableFuture<?> put(String key, byte[] value) {
                return send(key(key).PUT(BodyPublishers.ofByteArray(value)));
            }

            @Override
            public CompletableFuture<?> get(String key) {
                return send(key(key));
            }

            private HttpRequest.Builder key(String key) {
                return request(site, server, "/v1/registry/" + key);
            }

            @Override
            public void close() {
                // All clients share the connections.
            }
        };
    }

    /** Fails while the group does not serve, or that replica has no vote. */
    CompletableFuture<?> ready(Site site, int server) {
        return send(request(site, server, "/health/ready"));
    }

    /** The term of the leader on that node; empty if none serves there. */
    OptionalLong leaderTerm(Site site, int server) {
        String status = send(request(site, server, "/v1/status")).join();
        Matcher term = TERM.matcher(status);
        return status.contains("\"role\":\"leader\"") && term.find()
                ? OptionalLong.of(Long.parseLong(term.group(1)))
                : OptionalLong.empty();
    }

    private static HttpRequest.Builder request(Site site, int server, String path) {
        URI uri = URI.create("http://" + site.address(server, HTTP) + path);
        return HttpRequest.newBuilder(uri).timeout(TIMEOUT);
    }

    private CompletableFuture<String> send(HttpRequest.Builder request) {
        return http.sendAsync(request.build(), BodyHandlers.ofString()).thenCompose(JarNodes::body);
    }

    private static CompletableFuture<String> body(HttpResponse<String> response) {
        return response.statusCode() == OK
                ? CompletableFuture.completedFuture(response.body())
                : CompletableFuture.failedFuture(
                        new IOException(response.statusCode() + " " + response.body()));
    }
}
