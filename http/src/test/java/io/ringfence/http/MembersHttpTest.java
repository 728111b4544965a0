package io.ringfence.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.http.HttpGroup.Answer;
import java.net.http.HttpRequest.BodyPublishers;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The membership routes, on a single-replica group. */
class MembersHttpTest {
    @AutoClose private static final HttpGroup GROUP = HttpGroup.serving();

    private static Answer post(String pathAndQuery, String body) {
        return GROUP.send(
                GROUP.request("/v1/members/" + pathAndQuery).POST(BodyPublishers.ofString(body)));
    }

    private static void assertRefused(Answer answer, int status, String detail) {
        assertThat(answer.status()).as(answer.toString()).isEqualTo(status);
        assertThat(answer.json().path("outcome").asText()).isEqualTo("rejected");
        assertThat(answer.json().path("detail").asText()).contains(detail);
    }

    @Test
    @DisplayName("M8 a learner is added, shown with the entry that added it, and removed again")
    void aLearnerIsAddedAndRemoved() {
        JsonNode before = GROUP.get("/v1/members").json();
        assertThat(before.path("voters")).hasSize(1);
        Answer added = post("add", "{\"replicas\":[\"r7\"]}");
        assertThat(added.status()).as(added.toString()).isEqualTo(200);
        JsonNode learner = added.json().path("learners").path(0);
        assertThat(learner.path("replica").asText()).isEqualTo("r7");
        assertThat(learner.path("toVote").asBoolean()).isFalse();
        assertThat(GROUP.get("/v1/members").json()).isEqualTo(added.json());
        String old = before.path("epoch").asLong() + "/" + before.path("index").asLong();
        String removal = "{\"replicas\":[\"r7\"]}";
        assertRefused(post("remove?if=" + old, removal), 409, "the members were changed since");
        assertThat(post("remove", removal).json().path("learners")).isEmpty();
    }

    @Test
    void metricsAndStatusShowWhatALearnerWaitsFor() {
        String learner = "{\"replicas\":[\"r8\"]}";
        assertThat(post("add", learner).status()).isEqualTo(200);
        // The learner is never started, so it never catches up. The timeout also covers the
        // body, so a busy machine may cause a 408 first.
        GROUP.eventually(
                () -> assertThat(post("promote?timeout=100ms", learner).status()).isEqualTo(504));
        String ofR1 = "group=\"registry\",replica=\"r1\"} 1.0";
        String aim = "{aim=\"votes\",group=\"registry\",kind=\"learner\",peer=\"r8\",";
        GROUP.eventually(
                () ->
                        assertThat(GROUP.get("/metrics").text())
                                .contains("ringfence_learners{" + ofR1, "ringfence_voters{" + ofR1)
                                .contains("ringfence_member" + aim + "replica=\"r1\"} 1.0"));
        JsonNode cluster = GROUP.get("/v1/cluster").json();
        assertThat(cluster.path("members")).isEqualTo(GROUP.get("/v1/members").json());
        assertThat(cluster.path("health").path("state").asText()).isEqualTo("healthy");
        assertThat(post("remove", learner).status()).isEqualTo(200);
    }

    @Test
    void anInvalidChangeIsRejected() {
        assertRefused(post("add", "{}"), 400, "names no replicas");
        assertRefused(post("add", "{\"replicas\":[\"a b\"]}"), 400, "a replica id must be");
        assertRefused(post("replace", "{\"replica\":\"r1\"}"), 400, "does not name two");
        assertRefused(post("remove?if=x", "{\"replicas\":[\"r7\"]}"), 400, "if is 'x'");
        String last = "{\"replicas\":[\"r1\"]}";
        assertRefused(post("remove", last), 409, "the group would have no voters");
    }
}
