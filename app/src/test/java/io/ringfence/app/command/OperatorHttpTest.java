package io.ringfence.app.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.ringfence.Group;
import io.ringfence.ReplicaHost;
import io.ringfence.TestHosts;
import io.ringfence.api.Outcome;
import io.ringfence.client.RegistryClient;
import io.ringfence.http.HttpListening;
import io.ringfence.http.OperatorHttp;
import io.ringfence.http.Token;
import io.ringfence.machines.AtomicCounter;
import io.ringfence.machines.CounterCommand;
import io.ringfence.machines.CounterReply;
import io.ringfence.machines.Suite;
import io.ringfence.protocol.ServingState;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Operator commands against an application with two groups of its own. */
class OperatorHttpTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final HttpClient CLIENT = HttpClient.newHttpClient();
    private static final Group<Long, CounterCommand, CounterReply> ORDERS =
            Group.of("orders", AtomicCounter.machine()).withVoters("r1");

    /** The status page address of another node. */
    private static final String PAGE = "http://127.0.0.1:1";

    private static final String SETTINGS =
            "ringfence { profile = fast, inspector = on, status.page = \"" + PAGE + "/\" }";

    @TempDir private static Path root;

    private static ReplicaHost<?, ?> host;
    private static OperatorHttp http;

    private static final List<ServingState> TOLD = new CopyOnWriteArrayList<>();

    private final Terminal terminal = new Terminal();

    @BeforeAll
    static void start() throws Exception {
        host =
                TestHosts.alone(
                                Group.of("stock", Suite.machine()).withVoters("r1"),
                                root.resolve("r1"),
                                ConfigFactory.parseString(SETTINGS))
                        .withGroup(ORDERS)
                        .withMetrics(new PrometheusMeterRegistry(PrometheusConfig.DEFAULT))
                        .withoutShutdownHook()
                        .start();
        host.group(ORDERS).followServing(TOLD::add);
        http = OperatorHttp.start(host, "127.0.0.1", 0);
        Outcome<CounterReply> added =
                host.group(ORDERS)
                        .submit(new CounterCommand.Add(3), TIMEOUT)
                        .toCompletableFuture()
                        .join();
        assertThat(added).isInstanceOf(Outcome.Done.class);
    }

    @AfterAll
    static void aClosedHostRejectsRequests() throws Exception {
        host.close();
        try (OperatorHttp closing = http) {
            HttpResponse<String> response = get(closing.urlAt("127.0.0.1") + "/v1/status");
            assertThat(response.statusCode()).isEqualTo(503);
            assertThat(response.body()).contains("the host is closed");
        }
    }

    private static String url(String path) {
        return "http://127.0.0.1:" + http.port() + path;
    }

    private static HttpResponse<String> get(String url) throws Exception {
        return CLIENT.send(
                HttpRequest.newBuilder(URI.create(url)).build(), BodyHandlers.ofString());
    }

    /** Runs a command against that group, and returns its exit code. */
    private int run(String group, String... line) {
        return terminal.run(
                java.util.Map.of("RINGFENCE_URL", url(group), "RINGFENCE_TIMEOUT", "30s"), line);
    }

    @Test
    void eachGroupHasItsStatus() {
        assertThat(run("", "status", "--json")).as(terminal.err()).isZero();
        assertThat(terminal.out()).contains("\"stock\"", "r1").doesNotContain("orders");
        assertThat(run("/groups/orders", "status", "--json")).as(terminal.err()).isZero();
        assertThat(terminal.out()).contains("\"orders\"", "r1").doesNotContain("stock");
        assertThat(run("/groups/orders", "health")).as(terminal.err()).isZero();
    }

    @Test
    void aSubscriberIsNotifiedThatTheGroupServes() {
        assertThat(TOLD).anyMatch(ServingState.Serving.class::isInstance);
        assertThat(host.group(ORDERS).serving()).isEqualTo(TOLD.get(TOLD.size() - 1));
    }

    @Test
    void aRegistryGroupServesItsKeysUnderItsPath() {
        assertThat(run("/groups/stock", "put", "table", "4 legs")).as(terminal.err()).isZero();
        assertThat(run("", "get", "table")).as(terminal.err()).isZero();
        assertThat(terminal.out()).contains("4 legs");
        assertThat(run("/groups/orders", "get", "table")).as(terminal.out()).isNotZero();
    }

    /** Nodes advertise their status page, whose address is that of their first group. */
    @Test
    void aClientGoesToItsOwnGroupAtOtherNodes() {
        try (RegistryClient client = RegistryClient.connect(url("/groups/stock"))) {
            client.put("chair", "3 legs").orElseThrow();
            long end = System.nanoTime() + TIMEOUT.toNanos();
            while (client.nodes().size() < 2 && System.nanoTime() - end < 0) {
                LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
            }
            assertThat(client.nodes())
                    .containsExactly(
                            URI.create(url("/groups/stock")), URI.create(PAGE + "/groups/stock"));
        }
    }

    @Test
    void aGroupIsSavedAndRestoredByItsCommands() {
        Path backup = root.resolve("orders.backup");
        assertThat(run("/groups/orders", "backup", backup.toString())).as(terminal.err()).isZero();
        assertThat(backup).isNotEmptyFile();
        String[] restore = {
            "restore", backup.toString(), "--group", "orders", "--replica", "r1", "--data-dir",
        };
        String[] line = java.util.Arrays.copyOf(restore, restore.length + 1);
        line[restore.length] = root.resolve("restored").toString();
        assertThat(run("", line)).as(terminal.err()).isZero();
        assertThat(Files.exists(root.resolve("restored").resolve("postgres"))).isTrue();
    }

    @Test
    void thePageShowsEachGroup() throws Exception {
        assertThat(get(url("/")).body()).contains("src=\"page/page.js\"");
        assertThat(get(url("/groups/orders/page/page.js")).statusCode()).isEqualTo(200);
        assertThat(get(url("/groups/orders/v1/status")).body())
                .contains("\"group\":\"orders\"", "\"groups\":[\"orders\",\"stock\"]");
        HttpResponse<String> moved = get(url("/groups/orders"));
        assertThat(moved.statusCode()).isEqualTo(302);
        assertThat(moved.headers().firstValue("Location")).contains("orders/");
        assertThat(get(url("/groups/none/v1/status")).statusCode()).isEqualTo(404);
    }

    @Test
    void metricsComeFromTheApplicationsRegistry() throws Exception {
        assertThat(get(url("/metrics")).body())
                .contains("ringfence_term{group=\"orders\"", "ringfence_term{group=\"stock\"")
                .doesNotContain("ringfence_keys");
    }

    @Test
    void aPermissionForOneGroupDoesNotApplyToAnother() throws Exception {
        Path file = root.resolve("tokens");
        Files.writeString(
                file,
                """
                #BEGIN-TOKENS
                root name=root all
                of-orders name=shop status@orders
                #END-TOKENS
                """);
        HttpListening guarded = HttpListening.at("127.0.0.1", 0).withToken(Token.read(file));
        try (OperatorHttp another = OperatorHttp.start(host, guarded)) {
            String base = "http://127.0.0.1:" + another.port();
            assertThat(statusAsShop(base + "/groups/orders").statusCode()).isEqualTo(200);
            for (String stock : List.of(base, base + "/groups/stock")) {
                assertThat(statusAsShop(stock).body())
                        .contains("'shop' lacks the right status in the group stock");
            }
        }
    }

    private static HttpResponse<String> statusAsShop(String group) throws Exception {
        return CLIENT.send(
                HttpRequest.newBuilder(URI.create(group + "/v1/status"))
                        .header("Authorization", "Bearer of-orders")
                        .build(),
                BodyHandlers.ofString());
    }

    @Test
    void aClientWithoutATokenSeesOnlyThePage() throws Exception {
        HttpListening guarded =
                HttpListening.at("127.0.0.1", 0).withToken(Token.of("a-token-of-the-operators"));
        try (OperatorHttp another = OperatorHttp.start(host, guarded)) {
            String base = "http://127.0.0.1:" + another.port() + "/groups/orders";
            assertThat(get(base + "/").statusCode()).isEqualTo(200);
            assertThat(get(base + "/health/ready").statusCode()).isEqualTo(200);
            assertThat(get(base + "/v1/status").statusCode()).isEqualTo(401);
        }
    }
}
