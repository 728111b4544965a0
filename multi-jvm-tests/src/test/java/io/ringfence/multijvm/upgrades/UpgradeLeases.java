package io.ringfence.multijvm.upgrades;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.multijvm.harness.Answer;
import io.ringfence.multijvm.harness.Await;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.TestCluster;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * The leases of a rolling upgrade. One is held from before the upgrade until after it. Others are
 * abandoned just before a node is replaced, and must end, but not early.
 */
final class UpgradeLeases {
    private static final int CONFLICT = 409;
    private static final Duration LONG = Duration.ofHours(1);
    private static final Duration SHORT = Duration.ofSeconds(3);

    private final TestCluster cluster;
    private final JsonNode token;

    UpgradeLeases(TestCluster cluster) {
        this.cluster = cluster;
        this.token = Await.done("a lease", () -> acquire("kept", "a", LONG)).required("token");
    }

    /** The holder's first token still renews the lease, and a rival is rejected. */
    void assertHeld() {
        String renewal = "{\"token\":" + token + "}";
        JsonNode renewed = Await.done("a renewal", () -> send("PUT", "kept", renewal));
        assertThat(renewed.required("token")).isEqualTo(token);
        assertThat(renewed.required("expiresInMillis").asLong()).isEqualTo(LONG.toMillis());
        Await.until(
                "the rival is rejected",
                TestCluster.FAILOVER,
                () -> {
                    Answer<JsonNode> rival = acquire("kept", "b", LONG);
                    assertThat(rival.isDone()).as("a second holder").isFalse();
                    return rival.isRejected(CONFLICT);
                });
    }

    /**
     * Acquires a lease that is never renewed, and starts a rival. The result fails unless the rival
     * gets the lease, and only after the first holder's own count has ended.
     */
    CompletableFuture<Void> abandon(String name) {
        long sentNanos = System.nanoTime();
        Await.done("the lease " + name, () -> acquire(name, "a", SHORT));
        return CompletableFuture.runAsync(
                () -> {
                    Await.done("the lease " + name + " ends", () -> acquire(name, "b", SHORT));
                    assertThat(Duration.ofNanos(System.nanoTime() - sentNanos))
                            .as("the first holder's count when the rival got the lease")
                            .isGreaterThan(SHORT.minus(SHORT.dividedBy(100)));
                },
                rival -> new Thread(rival, "rival").start());
    }

    private Answer<JsonNode> acquire(String name, String holder, Duration ttl) {
        String body = "{\"holder\":\"" + holder + "\",\"ttlMillis\":" + ttl.toMillis() + "}";
        return send("POST", name, body);
    }

    private Answer<JsonNode> send(String method, String name, String body) {
        Node node = cluster.node(cluster.awaitLeader(TestCluster.FAILOVER).replica());
        return node.client().raw(method, "/v1/leases/" + name, body.getBytes(UTF_8));
    }
}
