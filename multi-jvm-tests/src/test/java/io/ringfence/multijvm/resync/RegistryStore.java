package io.ringfence.multijvm.resync;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.multijvm.harness.Answer;
import io.ringfence.multijvm.harness.Condition;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.NodeClient;
import io.ringfence.multijvm.harness.Registry.Written;
import io.ringfence.multijvm.harness.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** The registry over HTTP, with one lease. */
final class RegistryStore implements FilledStore {
    private static final int TOO_MANY = 429;
    private static final int INSUFFICIENT_STORAGE = 507;

    /** The longest timeout that a request may have. */
    static final Duration WITHIN = Duration.ofSeconds(30);

    private final TestCluster cluster;
    private JsonNode token;

    RegistryStore(TestCluster cluster) {
        this.cluster = cluster;
    }

    private NodeClient client() {
        return cluster.node("r1").client().within(WITHIN);
    }

    private JsonNode send(String method, String target, String json) {
        return client().raw(
                        method, target, json.getBytes(UTF_8), "Content-Type", "application/json")
                .done();
    }

    @Override
    public void start(Node node) {
        cluster.start(node.replica());
    }

    @Override
    public void begin() {
        token =
                send("POST", "/v1/leases/jobs", "{\"holder\":\"a\",\"ttlMillis\":3600000}")
                        .path("token");
    }

    @Override
    public void renew() {
        JsonNode renewed =
                send("PUT", "/v1/leases/jobs", "{\"token\":" + token + ",\"ttlMillis\":3600000}");
        assertThat(renewed.path("token")).isEqualTo(token);
    }

    @Override
    public Optional<Refusal> put(int firstKey, int count, int bytes) {
        List<CompletableFuture<Answer<Written>>> sent =
                IntStream.range(firstKey, firstKey + count)
                        .mapToObj(key -> client().putLater("k" + key, Notes.text(key, bytes)))
                        .toList();
        Optional<Refusal> first = Optional.empty();
        for (CompletableFuture<Answer<Written>> each : sent) {
            Answer<Written> answer = each.join();
            boolean full = answer.isRejected(INSUFFICIENT_STORAGE);
            if (!full && !answer.isRejected(TOO_MANY)) {
                answer.done();
            } else if (first.isEmpty()) {
                first = Optional.of(new Refusal(full, answer.rejected().detail()));
            }
        }
        return first;
    }

    @Override
    public void assertHas(int firstKey, int count, int bytes) {
        for (int key = firstKey; key < firstKey + count; key++) {
            assertThat(client().get("k" + key).done().text()).isEqualTo(Notes.text(key, bytes));
        }
    }

    @Override
    public void delete(int firstKey, int count) {
        for (int key = firstKey; key < firstKey + count; key++) {
            client().delete("k" + key, Condition.NONE).done();
        }
    }
}
