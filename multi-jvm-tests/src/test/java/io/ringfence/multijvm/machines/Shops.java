package io.ringfence.multijvm.machines;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.multijvm.harness.Answer;
import io.ringfence.multijvm.harness.Await;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.NodeClient;
import io.ringfence.multijvm.harness.TestCluster;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;

/** The requests that the shop's nodes take, and the checks of their states. */
public record Shops(TestCluster cluster) {
    static final String AWAITS_UPGRADE = "waiting for an upgrade";

    private static final Duration WITHIN = Duration.ofSeconds(30);

    public Answer<JsonNode> submit(String replica, String command, String... headers) {
        return ask(replica, "/submit", command, headers);
    }

    public Answer<JsonNode> ask(String replica, String path, String body, String... headers) {
        return post(cluster.node(replica).client().within(WITHIN), path, body, headers);
    }

    static Answer<JsonNode> post(NodeClient client, String path, String body, String... headers) {
        return client.raw("POST", path, body.getBytes(StandardCharsets.UTF_8), headers);
    }

    /** The whole status of the node's own replica, as text; empty without a response. */
    public String status(String replica) {
        return cluster.node(replica).get("/v1/status").path("all").asText();
    }

    /** Waits until all replicas have caught up, and returns their common reply to the query. */
    public JsonNode awaitEqual(String query) {
        cluster.awaitConverged(TestCluster.FORMING);
        List<JsonNode> replies =
                cluster.nodes().stream()
                        .map(node -> ask(node.replica(), "/own", query).done().get("reply"))
                        .toList();
        assertThat(replies).containsOnly(replies.get(0));
        return replies.get(0);
    }

    /** Waits until all replicas have caught up, and returns their common orders. */
    public JsonNode awaitEqual() {
        return awaitEqual("{\"ListOrders\":{}}").at("/Orders/orders");
    }

    /**
     * The reason of a command that waits for an upgrade. Its session retries it until the timeout.
     */
    String awaitRejection(String replica, String command) {
        NodeClient client = cluster.node(replica).client().within(Duration.ofSeconds(1));
        AtomicReference<Answer<JsonNode>> answer = new AtomicReference<>();
        cluster.await(
                "the command waits for an upgrade",
                () -> {
                    answer.set(post(client, "/submit", command));
                    assertThat(answer.get().isDone()).isFalse();
                    return answer.get().toString().contains(AWAITS_UPGRADE);
                });
        return answer.get().rejected().detail();
    }

    /** Sends an order with the field that is new in the second release, which replies with it. */
    void orderForAnn(String replica) {
        String order = ShopLoad.reserve("named", 1, "Ann");
        JsonNode reply = Await.done("the new field is active", () -> submit(replica, order));
        assertThat(reply.at("/reply/Total/customer").asText()).isEqualTo("Ann");
    }

    /** The node exits with the name that its release lacks, and the group serves without it. */
    void verifyThatTheEarlierReleaseIsRefused(String replica) {
        Node refused = cluster.node(replica);
        assertThat(refused.process().exitCode(TestCluster.FORMING)).isOne();
        assertThat(refused.hasLogged("this is a rollback to version 1")).isTrue();
        cluster.awaitLeaderNode();
        for (Node node : cluster.others(replica)) {
            submit(node.replica(), ShopLoad.reserve("meanwhile at " + node.replica(), 1)).done();
        }
    }
}
