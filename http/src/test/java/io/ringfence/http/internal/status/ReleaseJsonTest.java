package io.ringfence.http.internal.status;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.ReplicaStatus;
import io.ringfence.VersionStatus;
import io.ringfence.http.Replicas;
import io.ringfence.http.internal.message.Json;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ReleaseJsonTest {
    private static JsonNode rules(List<ReplicaStatus> nodes, List<ReplicaStatus> data) {
        return Json.read(Json.response(200, ReleaseJson.of(nodes, data)).body().toByteArray());
    }

    private static ReplicaStatus inFormat3(
            String node, int known, int version, int knownFormat, String shape) {
        return Replicas.running(
                node,
                new VersionStatus(
                        known,
                        version,
                        version,
                        Optional.empty(),
                        knownFormat,
                        3,
                        shape,
                        "",
                        false,
                        false,
                        List.of(),
                        List.of()));
    }

    @Test
    void theTableOfAnEarlierBuildDoesNotHideTheVersionOfThePartitions() {
        JsonNode rules =
                rules(
                        List.of(inFormat3("r1", 2, 1, 4, "1a2b3c4d"), inFormat3("r2", 1, 1, 3, "")),
                        List.of(
                                inFormat3("r1", 2, 2, 4, "1a2b3c4d"),
                                inFormat3("r2", 2, 2, 3, "")));

        assertThat(rules.path("summary").asText())
                .isEqualTo(
                        "no shape and data format 3 are active; shape 1a2b3c4d and data format 4"
                                + " are waiting for r2");
        assertThat(rules.path("earlier")).isEmpty();
        assertThat(rules.path("releases").findValuesAsText("summary"))
                .containsExactly(
                        "version 2, data format 3", "version 2, shape 1a2b3c4d, data format 4");
        assertThat(rules.path("releases").findValues("nodes")).hasToString("[[\"r2\"], [\"r1\"]]");
    }

    private static ReplicaStatus whileBIsActive(String node, String shape) {
        return Replicas.running(
                node,
                new VersionStatus(
                        1,
                        1,
                        1,
                        Optional.empty(),
                        5,
                        5,
                        shape,
                        "b",
                        true,
                        shape.equals("a"),
                        List.of(),
                        List.of()));
    }

    @Test
    void aRollbackIsNeverThePendingRelease() {
        List<ReplicaStatus> back = List.of(whileBIsActive("r1", "a"), whileBIsActive("r2", "b"));
        List<ReplicaStatus> fixing = List.of(whileBIsActive("r1", "a"), whileBIsActive("r2", "c"));

        assertThat(rules(back, back).path("pending").asBoolean()).isFalse();
        assertThat(rules(fixing, fixing).path("summary").asText())
                .startsWith("shape b is active; shape c is waiting for r1,");
        assertThat(RollbackHealth.of(fixing).orElseThrow()).contains("runs on r1. Roll forward");
    }

    @Test
    void aNodeThatIsDownIsWaitedForAndRunsNoRelease() {
        List<ReplicaStatus> nodes = List.of(inFormat3("r1", 1, 1, 4, ""), Replicas.unknown("r2"));
        JsonNode rules = rules(nodes, nodes);

        assertThat(rules.path("waitingFor")).hasToString("[\"r2\"]");
        assertThat(rules.path("releases").findValues("nodes")).hasToString("[[], [\"r1\"]]");
    }
}
