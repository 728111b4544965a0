package io.ringfence.app.command;

import static io.ringfence.Eventually.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.ringfence.Group;
import io.ringfence.HostedPartitions;
import io.ringfence.ReplicaHost;
import io.ringfence.ReplicaSetup;
import io.ringfence.TestHosts;
import io.ringfence.TestSettings;
import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.Outcome;
import io.ringfence.api.Partitioned;
import io.ringfence.app.internal.support.Exit;
import io.ringfence.http.OperatorHttp;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An operator rolls a release out to three nodes with partitions, and back, and activates it. */
@Tag("ci")
class ActivationTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final List<String> NODES = List.of("r1", "r2", "r3");
    private static final Config SETTINGS =
            ConfigFactory.parseString("ringfence { activation = manual, inspector = on }")
                    .withFallback(TestSettings.PARTITIONS);
    private static final Group<?, Count, Integer> FIRST = group(new First());
    private static final Group<?, Count, Integer> SECOND = group(new Second());

    @TempDir private Path root;

    private final PrometheusMeterRegistry meters =
            new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final Terminal terminal = new Terminal();
    private TestHosts hosts;
    private OperatorHttp http;

    record Count(String key) {}

    record Counted(String key) {}

    record CountedBy(String key, int step) {}

    static final class First implements Partitioned<Long, Count, Counted, Integer> {
        @Override
        public String key(Count command) {
            return command.key();
        }

        @Override
        public Long empty() {
            return 0L;
        }

        @Override
        public Decision<Counted, Integer> decide(Long state, Context context, Count command) {
            return Decision.persist(new Counted(command.key()), context.version());
        }

        @Override
        public Long apply(Long state, Counted event) {
            return state + 1;
        }
    }

    /** Has a higher version, and always fills a new field of the event. */
    static final class Second implements Partitioned<Long, Count, CountedBy, Integer> {
        @Override
        public int version() {
            return 2;
        }

        @Override
        public String key(Count command) {
            return command.key();
        }

        @Override
        public Long empty() {
            return 0L;
        }

        @Override
        public Decision<CountedBy, Integer> decide(Long state, Context context, Count command) {
            return Decision.persist(new CountedBy(command.key(), 2), context.version());
        }

        @Override
        public Long apply(Long state, CountedBy event) {
            return state + Math.max(1, event.step());
        }
    }

    private static Group<?, Count, Integer> group(Partitioned<Long, Count, ?, Integer> machine) {
        return Group.of("counts", machine)
                .withPartitions(2)
                .withVoters(NODES.toArray(String[]::new));
    }

    @AfterEach
    void stop() {
        if (http != null) http.close();
        hosts.close();
    }

    @Test
    @DisplayName("E14 a new field and version wait for all nodes, and then for the operator")
    void aReleaseWaitsForAllNodesAndThenForTheOperator() throws Exception {
        hosts = new TestHosts(root, SETTINGS, NODES);
        startAll();
        assertThat(count(hosts.host("r1").partitioned(FIRST)).orElseThrow()).isEqualTo(1);

        upgrade("r1");
        http = OperatorHttp.start(hosts.host("r1"), "127.0.0.1", 0);
        awaitStatus(
                "active release: version 1, shape \\w{8}, data format 6, on r2, r3",
                "other release: version 2, shape \\w{8}, data format 6, on r1",
                "are waiting for r2, r3, and then for ringfence activate");
        awaitRefusal("nothing was activated");

        upgrade("r2");
        awaitStatus("are waiting for r3, and then");
        hosts.stop("r3");
        awaitRefusal("nothing was activated", ": r3");

        start("r3", SECOND);
        awaitStatus(
                "active release: version 1, .*, on no node",
                "other release: version 2, .*, on r1, r2, r3",
                "waiting for ringfence activate. Until then every node can be rolled back");
        await(() -> assertGauges(1, 1));
        awaitTheNewFieldIsRejected();
        rollsBackAndForth("r2");
        assertThat(post("/groups/counts-1/v1/activate").body()).contains("for all partitions");

        activatesAndCanBeRepeated();
    }

    /** The request waits until its timeout, and then has the last reason. */
    private void awaitTheNewFieldIsRejected() {
        HostedPartitions<Count, Integer> client = hosts.host("r1").partitioned(SECOND);
        await(
                () ->
                        assertThat(client.submit(new Count("x"), Duration.ofSeconds(1)))
                                .succeedsWithin(TIMEOUT)
                                .asString()
                                .contains("Overloaded", "step", "run ringfence activate"));
    }

    private void rollsBackAndForth(String node) throws InterruptedException {
        restart(node, FIRST);
        awaitStatus("active release: version 1, .*, on " + node, "are waiting for " + node);
        HostedPartitions<Count, Integer> client = hosts.host(node).partitioned(FIRST);
        await(() -> assertThat(count(client).orElseGet(any -> 0)).isEqualTo(1));
        upgrade(node);
    }

    private void activatesAndCanBeRepeated() throws IOException, InterruptedException {
        await(() -> assertThat(run("activate")).as(terminal::err).isZero());
        assertThat(terminal.out().strip())
                .matches("active: version 2, shape \\w{8}, data format 6");
        String shape = terminal.out().replaceFirst("(?s).*shape (\\w{8}).*", "$1");
        HostedPartitions<Count, Integer> client = hosts.host("r2").partitioned(SECOND);
        await(() -> assertThat(count(client).orElseGet(any -> 0)).isEqualTo(2));

        HttpResponse<String> again = post("/v1/activate");
        assertThat(again.statusCode()).isEqualTo(200);
        assertThat(again.body()).contains("\"version\":2", shape);
        assertThat(client.activate(TIMEOUT).toCompletableFuture().join())
                .isInstanceOf(Outcome.Done.class);

        awaitStatus("active release: version 2, shape " + shape + ", .*, on r1, r2, r3");
        assertThat(terminal.out()).containsOnlyOnce("release:").doesNotContain("waiting");
        await(() -> assertGauges(0, 2));
        assertThat(meters.scrape()).containsPattern("ringfence_release\\{.*" + shape);
        await(
                () -> {
                    assertThat(run("inspect", "entries")).as(terminal::err).isZero();
                    assertThat(terminal.out()).contains("version:2:format:6:shape:" + shape);
                });
    }

    private void startAll() throws InterruptedException, ExecutionException {
        List<Future<?>> started = new ArrayList<>();
        ExecutorService threads = Executors.newCachedThreadPool();
        for (String node : NODES) {
            started.add(
                    threads.submit(
                            () -> {
                                start(node, FIRST);
                                return node;
                            }));
        }
        threads.shutdown();
        for (Future<?> each : started) each.get();
    }

    private void start(String node, Group<?, Count, Integer> release) throws InterruptedException {
        ReplicaSetup<Count, Integer> setup = hosts.setup(node, release);
        hosts.start(node.equals("r1") ? setup.withMetrics(meters) : setup);
    }

    private void upgrade(String node) throws InterruptedException {
        restart(node, SECOND);
    }

    private void restart(String node, Group<?, Count, Integer> release)
            throws InterruptedException {
        await(() -> hosts.running().forEach(host -> assertThat(isReady(host)).isTrue()));
        hosts.stop(node);
        start(node, release);
    }

    private static boolean isReady(ReplicaHost<?, ?> host) {
        return host.readiness().toCompletableFuture().join().ready();
    }

    private static Outcome<Integer> count(HostedPartitions<Count, Integer> client) {
        return client.submit(new Count("x"), TIMEOUT).toCompletableFuture().join();
    }

    private int run(String... line) {
        return terminal.run(http.port(), line);
    }

    private HttpResponse<String> post(String path) throws IOException, InterruptedException {
        HttpRequest request =
                HttpRequest.newBuilder(URI.create(http.urlAt("127.0.0.1") + path))
                        .POST(HttpRequest.BodyPublishers.noBody())
                        .build();
        return HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
    }

    /** A leader that has just started or stopped gives another reason at first. */
    private void awaitRefusal(String... words) {
        await(
                () -> {
                    assertThat(run("activate")).as(terminal::err).isEqualTo(Exit.REJECTED);
                    assertThat(terminal.err()).contains(words);
                });
    }

    private void awaitStatus(String... patterns) {
        await(
                () -> {
                    assertThat(run("status")).as(terminal::err).isZero();
                    for (String each : patterns) assertThat(terminal.out()).containsPattern(each);
                });
    }

    private void assertGauges(int pending, int version) {
        assertThat(meters.get("ringfence.release.pending").gauges())
                .singleElement()
                .returns((double) pending, Gauge::value);
        assertThat(meters.get("ringfence.active.version").gauge().value()).isEqualTo(version);
    }
}
