package io.ringfence.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.http.HttpGroup.Answer;
import java.net.http.HttpRequest.BodyPublishers;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The leader routes, on a single-replica group. */
class LeaderHttpTest {
    @AutoClose private static final HttpGroup GROUP = HttpGroup.serving();

    private static Answer post(String pathAndQuery, String body) {
        return GROUP.send(
                GROUP.request("/v1/leader/" + pathAndQuery).POST(BodyPublishers.ofString(body)));
    }

    private static void assertRefused(Answer answer, int status, String detail) {
        assertThat(answer.status()).as(answer.toString()).isEqualTo(status);
        assertThat(answer.header("Content-Type")).startsWith("application/problem+json");
        assertThat(answer.json().path("outcome").asText()).isEqualTo("rejected");
        assertThat(answer.json().path("detail").asText()).contains(detail);
    }

    @Test
    @DisplayName("F16 a promote responds with the next epoch, its first entry and its leader")
    void aPromoteAnswersWithTheNewEpoch() {
        JsonNode first = post("new-epoch", "").json();
        JsonNode second = post("promote", "").json();
        assertThat(second.path("leader").asText()).isEqualTo("r1");
        assertThat(second.path("epoch").asLong()).isEqualTo(first.path("epoch").asLong() + 1);
        assertThat(second.path("index").asLong()).isGreaterThan(first.path("index").asLong());
        JsonNode status = GROUP.get("/v1/status").json();
        assertThat(status.path("term").asLong()).isEqualTo(second.path("epoch").asLong());
    }

    @Test
    void aStepDownWithoutASuccessorIsRejected() {
        assertRefused(post("step-down", ""), 409, "no other replica can lead");
    }

    @Test
    void aTransferToTheCurrentLeaderSucceeds() {
        Answer answer = post("transfer", "{\"to\":\"r1\"}");
        assertThat(answer.status()).as(answer.toString()).isEqualTo(200);
        assertThat(answer.json().path("leader").asText()).isEqualTo("r1");
        assertThat(answer.json().path("epoch").asLong()).isPositive();
    }

    @Test
    void aTransferWithoutAValidTargetIsRejected() {
        assertRefused(post("transfer", "{\"to\":\"r9\"}"), 409, "r9 is not a voter; voters are r1");
        assertRefused(post("transfer", "{\"to\":\"a b\"}"), 400, "a b");
        assertRefused(post("transfer", "{}"), 400, "names no replica");
        assertRefused(post("transfer", "to r2"), 400, "not JSON");
        assertRefused(post("transfer?timeout=1h", "{\"to\":\"r1\"}"), 400, "must be from");
    }

    @Test
    void onlyPostChangesTheLeader() {
        long before = GROUP.get("/v1/status").json().path("term").asLong();
        assertThat(GROUP.get("/v1/leader/promote").status()).isBetween(400, 499);
        assertThat(GROUP.get("/v1/status").json().path("term").asLong()).isEqualTo(before);
    }
}
