package io.ringfence.benchmarks.ringfence;

import io.ringfence.benchmarks.load.OperatedPeer;
import io.ringfence.benchmarks.load.Site;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;

/** Three nodes, started as in production, each with its own PostgreSQL. */
abstract class RingfenceNodes implements OperatedPeer {
    static final int CLUSTER = 0;
    private static final int HTTP = 1;
    private static final String LEADS = "\"role\":\"leader\"";

    /** Succeeds once the node has restored its snapshot and applied its log. */
    private static final String LOCAL_READ = "/v1/registry/first?consistency=local";

    /** A clone whose jar is built. */
    private final Path home = Path.of(System.getProperty("ringfence.home"));

    private HttpClient http;

    @Override
    public int portsPerServer() {
        return 2;
    }

    @Override
    public List<String> server(int index, Site site) throws IOException {
        return List.of(
                home.resolve("ringfence").toString(),
                "node",
                "--stop-at-end-of-input",
                "--replica=r" + index,
                "--voters=r0,r1,r2",
                "--host=" + Site.HOST,
                "--port=" + site.port(index, CLUSTER),
                "--seeds=" + String.join(",", site.addresses(CLUSTER)),
                "--http-port=" + site.port(index, HTTP),
                "--data-dir=" + site.directory(index).resolve("data"));
    }

    /** A context that trusts the nodes' certificates, if they use HTTPS. */
    Optional<SSLContext> tls(Site site) throws IOException {
        return Optional.empty();
    }

    final String url(Site site, int port) throws IOException {
        return (tls(site).isPresent() ? "https://" : "http://") + Site.HOST + ":" + port;
    }

    private HttpClient http(Site site) throws IOException {
        if (http == null) {
            HttpClient.Builder builder = HttpClient.newBuilder();
            tls(site).ifPresent(builder::sslContext);
            http = builder.build();
        }
        return http;
    }

    /**
     * The leader's HTTP port.
     *
     * @throws IOException if no node reports that it is the leader
     */
    final int leaderPort(Site site) throws IOException, InterruptedException {
        for (int server = 0; server < Site.SERVERS; server++) {
            URI status = URI.create(url(site, site.port(server, HTTP)) + "/v1/status");
            HttpRequest request =
                    HttpRequest.newBuilder(status).timeout(Duration.ofSeconds(2)).build();
            if (http(site).send(request, BodyHandlers.ofString()).body().contains(LEADS)) {
                return site.port(server, HTTP);
            }
        }
        throw new IOException("no node leads yet");
    }

    @Override
    public final void backup(Site site, Path file) throws IOException, InterruptedException {
        String url = "http://" + site.address(0, HTTP);
        Process command =
                new ProcessBuilder(
                                home.resolve("ringfence").toString(),
                                "backup",
                                file.toString(),
                                "--url",
                                url)
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.INHERIT)
                        .start();
        int code = command.waitFor();
        if (code != 0) throw new IOException("the backup ended with " + code);
    }

    @Override
    public final boolean isReady(Site site, int server) throws InterruptedException {
        return responds(site, server, "/health/ready") && responds(site, server, LOCAL_READ);
    }

    private boolean responds(Site site, int server, String path) throws InterruptedException {
        URI uri = URI.create("http://" + site.address(server, HTTP) + path);
        HttpRequest request = HttpRequest.newBuilder(uri).timeout(Duration.ofSeconds(2)).build();
        try {
            return http(site).send(request, BodyHandlers.discarding()).statusCode() == 200;
        } catch (IOException e) {
            return false; // It does not listen yet.
        }
    }
}
