package io.ringfence.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.http.HttpGroup.Answer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A node that has just started, and knows no leader yet. */
class JoiningNodeHttpTest {
    private HttpGroup group;

    @BeforeEach
    void start() {
        group = new HttpGroup();
        group.joinsAlone();
    }

    @AfterEach
    void end() {
        group.close();
    }

    @Test
    void requestsForTheLeaderAreRejectedAtOnce() {
        for (Answer answer :
                new Answer[] {
                    group.put("/v1/registry/k?timeout=30s", "v"),
                    group.get("/v1/registry/k?timeout=30s"),
                    group.delete("/v1/registry/k?timeout=30s")
                }) {
            assertThat(answer.status()).isEqualTo(503);
            assertThat(answer.json().path("outcome").asText()).isEqualTo("rejected");
            assertThat(answer.json().path("detail").asText()).contains("joining its cluster");
        }
    }

    /** As after a pause of a node that had not received any request. */
    @Test
    void aNodeThatOnceKnewALeaderWaitsForTheNext() {
        group.live.operated.leaderKnown();
        Answer answer = group.put("/v1/registry/k?timeout=300ms", "v");
        assertThat(answer.json().path("outcome").asText()).isEqualTo("rejected");
        assertThat(answer.json().path("detail").asText()).doesNotContain("joining");
    }

    @Test
    void localRequestsAreServed() {
        assertThat(group.get("/v1/status").status()).isEqualTo(200);
        Answer local = group.get("/v1/registry/k?consistency=local&timeout=1ms");
        assertThat(local.json().path("detail").asText()).doesNotContain("joining");
    }
}
