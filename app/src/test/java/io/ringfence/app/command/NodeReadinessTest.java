package io.ringfence.app.command;

import static io.ringfence.Eventually.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.Group;
import io.ringfence.Readiness;
import io.ringfence.ReplicaHost;
import io.ringfence.TestHosts;
import io.ringfence.TestSettings;
import io.ringfence.http.OperatorHttp;
import io.ringfence.machines.AtomicCounter;
import io.ringfence.machines.CounterCommand;
import io.ringfence.machines.CounterReply;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The readiness of a node whose first group is ready, while its second group needs r2. */
@Tag("ci")
class NodeReadinessTest {
    private static final HttpClient CLIENT = HttpClient.newHttpClient();
    private static final Config SETTINGS =
            ConfigFactory.parseString("ringfence.profile = fast")
                    .withFallback(TestSettings.QUICK_CLUSTER);
    private static final Group<Long, CounterCommand, CounterReply> STOCK =
            Group.of("stock", AtomicCounter.machine()).withVoters("r1");
    private static final Group<Long, CounterCommand, CounterReply> ORDERS =
            Group.of("orders", AtomicCounter.machine()).withVoters("r1", "r2");

    @TempDir Path root;

    @Test
    void everyGroupCountsFromItsBootstrapOn() throws Exception {
        TestHosts hosts = new TestHosts(root, SETTINGS, List.of("r1"));
        try (var r1 = hosts.setup("r1", STOCK).withGroup(ORDERS).start();
                var http = OperatorHttp.start(r1, "127.0.0.1", 0)) {
            // A rollout that adds the group orders has reached r1, and has to go on to r2.
            await(() -> assertThat(get(http, "/health/ready").statusCode()).isEqualTo(200));
            assertThat(get(http, "/health/ready").body()).contains("\"ready\":true", "\"epoch\":");
            assertThat(get(http, "/groups/orders/health/ready").statusCode()).isEqualTo(503);

            try (var r2 = hosts.setup("r2", ORDERS).start()) {
                await(() -> assertThat(readiness(r2).reason()).startsWith("serving in epoch"));
                await(() -> assertThat(readiness(r1).reason()).contains("orders: serving in"));
            }

            await(() -> assertOnlyOrdersIsNotReady(r1, http));
        }
    }

    private static void assertOnlyOrdersIsNotReady(ReplicaHost<?, ?> host, OperatorHttp http) {
        Readiness all = readiness(host);
        assertThat(all.ready()).isFalse();
        assertThat(all.reason()).startsWith("group orders: ").doesNotContain("stock");
        for (String path : List.of("/health/ready", "/ready")) {
            HttpResponse<String> node = get(http, path);
            assertThat(node.statusCode()).isEqualTo(503);
            assertThat(node.body()).contains("group orders: ").doesNotContain("stock");
            assertThat(get(http, "/groups/stock" + path).statusCode()).isEqualTo(200);
            assertThat(get(http, "/groups/orders" + path).statusCode()).isEqualTo(503);
        }
        assertThat(get(http, "/health/alive").statusCode()).isEqualTo(200);
    }

    private static Readiness readiness(ReplicaHost<?, ?> host) {
        return host.readiness().toCompletableFuture().join();
    }

    private static HttpResponse<String> get(OperatorHttp http, String path) {
        URI uri = URI.create("http://127.0.0.1:" + http.port() + path);
        return CLIENT.sendAsync(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString())
                .join();
    }
}
