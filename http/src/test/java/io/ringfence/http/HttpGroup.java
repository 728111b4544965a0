package io.ringfence.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.micrometer.core.instrument.MeterRegistry;
import io.ringfence.Disk;
import io.ringfence.Group;
import io.ringfence.GroupHandle;
import io.ringfence.Ringfence;
import io.ringfence.TestMember;
import io.ringfence.http.internal.server.HttpServer;
import io.ringfence.http.internal.server.NodeMetrics;
import io.ringfence.internal.replica.group.KeyExpiry;
import io.ringfence.internal.replica.memory.NodeHeap;
import io.ringfence.machines.SuiteCommand;
import io.ringfence.machines.SuiteReply;
import io.ringfence.protocol.ServingState;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.function.Executable;

/** A single-replica group with an in-memory journal, behind an HTTP server. */
public final class HttpGroup implements AutoCloseable {
    static final ObjectMapper JSON = new ObjectMapper();

    private static final Config SETTINGS =
            ConfigFactory.parseString(
                    """
                    ringfence.registry.value-bytes-max = 1000
                    ringfence.watches.kept-size = 50 KiB
                    ringfence.http.keep-alive = 100 ms
                    # A busy machine causes neither a timeout nor an election.
                    ringfence.http.timeout = 30 s
                    ringfence.leader.check-quorum = 30 s
                    ringfence.http.watches = 20
                    """);

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final Config config;
    private final TestMember node;
    private final Ringfence ringfence;
    private final HttpServer server;
    private final NodeMetrics metrics = NodeMetrics.start();
    final SwitchedGroup live = new SwitchedGroup("the node is starting");

    public HttpGroup() {
        this(HttpListening.at("127.0.0.1", 0));
    }

    public HttpGroup(HttpListening listening) {
        this(listening, ConfigFactory.empty());
    }

    /**
     * @param other overrides the default test settings
     */
    public HttpGroup(HttpListening listening, Config other) {
        config = TestMember.config("registry", "r1", Disk.empty(), other.withFallback(SETTINGS));
        node = new TestMember(config);
        server = listen(listening);
        metrics.disk(Path.of("."));
        ringfence = Ringfence.get(node.system()).metrics(metrics.registry());
        node.join(node);
    }

    /** Starts a server in front of the group. The caller closes each one but the first. */
    public HttpServer listen(HttpListening listening) {
        return live.listen(config, listening.forServer(), metrics);
    }

    /** Starts a group and waits until it serves. */
    public static HttpGroup serving() {
        return serving("");
    }

    public static HttpGroup serving(String settings) {
        return serving(HttpListening.at("127.0.0.1", 0), settings);
    }

    public static HttpGroup serving(HttpListening listening, String settings) {
        HttpGroup group = new HttpGroup(listening, ConfigFactory.parseString(settings));
        group.goesUp();
        return group;
    }

    /** Runs the steps while the server rejects all requests for the group. */
    public void whileDown(Executable steps) throws Throwable {
        GroupHandle<SuiteCommand, SuiteReply> handle = live.operated.handle();
        live.goesDown("the test says so");
        try {
            steps.execute();
        } finally {
            live.goesUp(handle);
        }
    }

    public void goesUp() {
        KeyExpiry expiry = new KeyExpiry();
        GroupHandle<SuiteCommand, SuiteReply> group =
                ringfence.init(Group.of("registry", expiry.machine()).withVoters("r1"));
        metrics.counts(expiry);
        expiry.keep(node.system(), group);
        awaitServing(group);
        live.goesUp(group);
    }

    /** Some requests have a short fixed timeout, which the start of a group may exceed. */
    private void awaitServing(GroupHandle<SuiteCommand, SuiteReply> group) {
        eventually(
                () ->
                        assertThat(group.status().toCompletableFuture().join().serving())
                                .isInstanceOf(ServingState.Serving.class));
    }

    /** Starts the node as one of three, with the other two down. */
    void joinsAlone() {
        live.joins(
                ringfence.init(
                        Group.of("registry", new KeyExpiry().machine())
                                .withVoters("r1", "r2", "r3")));
    }

    /** The node leaves its cluster gracefully. The HTTP server keeps running. */
    void leave() {
        node.leave();
    }

    /** The node takes that share of its heap as used. Returns once its leader knows. */
    public void assumeHeapPercent(int percent) {
        NodeHeap.of(node.system()).assumePercent(percent);
        send(request("/v1/registry/no-such-key").DELETE());
    }

    MeterRegistry meters() {
        return metrics.registry();
    }

    public String url() {
        return server.urlAt("127.0.0.1");
    }

    public int port() {
        return server.address().getPort();
    }

    public HttpRequest.Builder request(String pathAndQuery) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port() + pathAndQuery));
    }

    public Answer put(String path, String value, String... headers) {
        HttpRequest.Builder request = request(path).PUT(BodyPublishers.ofString(value));
        return send(headers.length == 0 ? request : request.headers(headers));
    }

    public Answer get(String path) {
        return send(request(path).GET());
    }

    Answer delete(String path, String... headers) {
        HttpRequest.Builder request = request(path).DELETE();
        return send(headers.length == 0 ? request : request.headers(headers));
    }

    public Answer send(HttpRequest.Builder request) {
        try {
            return new Answer(http.send(request.build(), BodyHandlers.ofByteArray()));
        } catch (IOException e) {
            throw new AssertionError("no answer", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted", e);
        }
    }

    /** Retries the assertion until it passes or times out. */
    public void eventually(Runnable assertion) {
        node.await(assertion);
    }

    public record Answer(HttpResponse<byte[]> response) {
        public int status() {
            return response.statusCode();
        }

        public String header(String name) {
            return response.headers().firstValue(name).orElse("");
        }

        public String text() {
            return new String(response.body(), StandardCharsets.UTF_8);
        }

        public JsonNode json() {
            try {
                return JSON.readTree(response.body());
            } catch (IOException e) {
                throw new AssertionError("no JSON: " + text(), e);
            }
        }

        @Override
        public String toString() {
            return status() + " " + text();
        }
    }

    @Override
    public void close() {
        server.close();
        metrics.close();
        node.close();
    }
}
