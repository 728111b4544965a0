package io.ringfence.multijvm.primitives;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.multijvm.harness.Answer;
import io.ringfence.multijvm.harness.Await;
import io.ringfence.multijvm.harness.ClusterExtension;
import io.ringfence.multijvm.harness.ClusterPlan;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.NodeClient;
import io.ringfence.multijvm.harness.SharedClasses;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.multijvm.harness.Ticket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A sole voter that runs with its clock three days behind, and then starts with the right one. */
class DaysOffIT {
    private static final int HELD = 409;
    private static final int GONE = 410;

    @RegisterExtension
    static final ClusterExtension CLUSTER =
            new ClusterExtension(
                    ClusterPlan.one("days-off")
                            .patient()
                            .withClocks(Map.of("r1", Duration.ofDays(-3))));

    @Test
    @DisplayName(
            "C2 after three days off, old leases and sessions are over, and new ones last their"
                    + " time")
    void aLeaseHasOneHolderAfterThreeDaysOff(TestCluster cluster) {
        Node node = cluster.node("r1");
        NodeClient client = node.client();
        Await.done("the old holder has the lease", () -> acquire(client, "old"));
        Ticket old = Ticket.first(Await.done("a session", client::openSession));

        cluster.stop("r1");
        List<String> jvm = new ArrayList<>(SharedClasses.options());
        ClusterPlan.patientSettings().forEach(setting -> jvm.add("-D" + setting));
        long startedMillis = System.currentTimeMillis();
        node.start(cluster.arguments(node), jvm);
        cluster.awaitConverged(TestCluster.FORMING);

        assertThat(acquire(client, "a").isDone()).as("a acquires the lease").isTrue();
        assertThat(acquire(client, "b").isRejected(HELD)).as("b is rejected").isTrue();
        assertThat(client.put("k", "old", old).isRejected(GONE)).as("the old session").isTrue();

        Ticket first = Ticket.first(client.openSession().done());
        for (int i = 0; i < 5; i++) client.put("other", "write " + i).done();
        assertThat(client.put("k", "new", first).isDone()).as("the new session").isTrue();
        assertThat(acquire(client, "b").isRejected(HELD)).as("b is still rejected").isTrue();

        JsonNode clock = client.raw("GET", "/v1/status", new byte[0]).done().required("clock");
        assertThat(clock.required("timeMillis").asLong()).isGreaterThan(startedMillis);
        assertThat(clock.required("warnings")).isEmpty();
    }

    private static Answer<JsonNode> acquire(NodeClient client, String holder) {
        String body = "{\"holder\":\"%s\",\"ttlMillis\":600000}".formatted(holder);
        return client.raw("POST", "/v1/leases/job", body.getBytes(StandardCharsets.UTF_8));
    }
}
