package io.ringfence.http;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.CoordinatedShutdown;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Join;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.micrometer.core.instrument.MeterRegistry;
import io.ringfence.Group;
import io.ringfence.GroupHandle;
import io.ringfence.KeyExpiry;
import io.ringfence.Ringfence;
import io.ringfence.RingfenceConfig;
import io.ringfence.api.StateMachine;
import io.ringfence.internal.config.NodeHeap;
import io.ringfence.machines.Suite;
import io.ringfence.machines.SuiteCommand;
import io.ringfence.machines.SuiteReply;
import io.ringfence.persistence.MemoryChunks;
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
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** A single-replica group with an in-memory journal, behind an HTTP server. */
public final class HttpGroup implements AutoCloseable {
    static final ObjectMapper JSON = new ObjectMapper();

    private static final Config SETTINGS =
            ConfigFactory.parseString(
                    """
                    ringfence.profile = fast
                    ringfence.replica = r1
                    ringfence.snapshot-store = ${akka.persistence.no-snapshot-store}
                    ringfence.journals.registry.r1 = ${akka.persistence.journal.inmem}
                    ringfence.registry.value-bytes-max = 1000
                    ringfence.watches.kept-size = 50 KiB
                    ringfence.http.keep-alive = 100 ms
                    # A busy machine causes neither a timeout nor an election.
                    ringfence.http.timeout = 30 s
                    ringfence.leader.check-quorum = 30 s
                    akka.cluster { gossip-interval = 100 ms, leader-actions-interval = 100 ms }
                    ringfence.http.watches = 20
                    akka.remote.artery.canonical { hostname = 127.0.0.1, port = 0 }
                    akka.coordinated-shutdown.run-by-jvm-shutdown-hook = off
                    """);

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final Config config;
    private final ActorSystem<Void> system;
    private final HttpServer server;
    private final NodeMetrics metrics = NodeMetrics.start();
    public final LiveGroup live = LiveGroup.down("the node is starting");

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
        config = RingfenceConfig.load(other.withFallback(disk()).withFallback(SETTINGS));
        system = ActorSystem.create(Behaviors.empty(), "http-test", config);
        server = HttpServer.start(config, listening, live, metrics);
        metrics.disk(Path.of("."));
        Ringfence.get(system).metrics(metrics.registry());
        Cluster cluster = Cluster.get(system);
        cluster.manager().tell(Join.create(cluster.selfMember().address()));
    }

    /** An in-memory chunk store that no other group shares. */
    private static Config disk() {
        return ConfigFactory.parseMap(
                Map.of(
                        "ringfence.chunk-store.provider",
                        MemoryChunks.class.getName(),
                        "ringfence.chunk-store.disk",
                        "http-" + System.nanoTime()));
    }

    /** Starts a group and waits until it serves. */
    public static HttpGroup serving() {
        HttpGroup group = new HttpGroup();
        group.goesUp();
        return group;
    }

    public void goesUp() {
        KeyExpiry expiry = new KeyExpiry();
        GroupHandle<SuiteCommand, SuiteReply> group =
                Ringfence.get(system).init(Group.of("registry", expiry.machine()).withVoters("r1"));
        metrics.counts(expiry);
        expiry.keep(system, group);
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

    /** Starts the group with another state machine than the built-in one. */
    void goesUp(StateMachine<Suite.State, SuiteCommand, SuiteReply> machine) {
        var group = Ringfence.get(system).init(Group.of("registry", machine).withVoters("r1"));
        awaitServing(group);
        live.goesUp(group);
    }

    /** Starts the node as one of three, with the other two down. */
    void joinsAlone() {
        live.joins(
                Ringfence.get(system)
                        .init(
                                Group.of("registry", new KeyExpiry().machine())
                                        .withVoters("r1", "r2", "r3")),
                Optional.empty());
    }

    /** The node leaves its cluster gracefully. The HTTP server keeps running. */
    void leave() {
        CoordinatedShutdown.get(system).runAll(CoordinatedShutdown.clusterLeavingReason());
    }

    /** The node takes that share of its heap as used. Returns once its leader knows. */
    public void assumeHeapPercent(int percent) {
        NodeHeap.of(system).assumePercent(percent);
        send(request("/v1/registry/no-such-key").DELETE());
    }

    MeterRegistry meters() {
        return metrics.registry();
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
        TestProbe.create(system)
                .awaitAssert(
                        Duration.ofSeconds(60),
                        () -> {
                            assertion.run();
                            return null;
                        });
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
        system.terminate();
        system.getWhenTerminated().toCompletableFuture().join();
    }
}
