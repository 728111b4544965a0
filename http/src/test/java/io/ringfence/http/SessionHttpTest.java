package io.ringfence.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.http.HttpGroup.Answer;
import java.net.http.HttpRequest.BodyPublishers;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SessionHttpTest {
    private static final int SESSIONS_MAX = 20;

    @AutoClose
    private static final HttpGroup GROUP =
            HttpGroup.serving("ringfence.sessions.open = " + SESSIONS_MAX);

    private static String open() {
        Answer opened =
                GROUP.send(GROUP.request("/v1/sessions?timeout=30s").POST(BodyPublishers.noBody()));
        assertThat(opened.status()).as(opened.toString()).isEqualTo(200);
        assertThat(opened.json().path("ttlMillis").asLong()).isEqualTo(7_200_000);
        assertThat(opened.json().path("outstandingMax").asLong()).isEqualTo(1_024);
        return opened.json().path("id").asText();
    }

    private static String[] headers(String session, long sequence) {
        return new String[] {
            "Ringfence-Session", session, "Ringfence-Sequence", Long.toString(sequence)
        };
    }

    @Test
    @DisplayName("C1 a write that is retried in its session gets the first response")
    void aWriteIsAppliedOnce() {
        String session = open();
        Answer first = GROUP.put("/v1/registry/once", "1", headers(session, 1));
        assertThat(first.status()).isEqualTo(200);
        GROUP.put("/v1/registry/once", "2");
        Answer again = GROUP.put("/v1/registry/once", "1", headers(session, 1));
        assertThat(again.text()).isEqualTo(first.text());
        assertThat(GROUP.get("/v1/registry/once").text()).isEqualTo("2");
        Answer deleted = GROUP.delete("/v1/registry/once", headers(session, 2));
        assertThat(GROUP.delete("/v1/registry/once", headers(session, 2)).text())
                .isEqualTo(deleted.text());
    }

    @Test
    @DisplayName("C1 retried lease and timestamp requests also get the first response")
    void otherWritesAreAppliedOnceToo() {
        String session = open();
        String body = "{\"holder\":\"h\",\"ttlMillis\":60000}";
        Answer taken = post("/v1/leases/once", body, headers(session, 1));
        assertThat(taken.status()).as(taken.toString()).isEqualTo(200);
        assertThat(post("/v1/leases/once", body, headers(session, 1)).text())
                .isEqualTo(taken.text());
        Answer first = post("/v1/timestamps?count=2", "", headers(session, 2));
        assertThat(first.status()).as(first.toString()).isEqualTo(200);
        assertThat(post("/v1/timestamps?count=2", "", headers(session, 2)).text())
                .isEqualTo(first.text());
    }

    private static Answer post(String path, String body, String... headers) {
        return GROUP.send(GROUP.request(path).headers(headers).POST(BodyPublishers.ofString(body)));
    }

    @Test
    @DisplayName("C2 an expired session is rejected with 410, and nothing is written")
    void anExpiredSessionIsGone() {
        Answer answer = GROUP.put("/v1/registry/never", "1", headers("1/999999", 1));
        assertThat(answer.status()).isEqualTo(410);
        assertThat(answer.header("Content-Type")).isEqualTo("application/problem+json");
        assertThat(answer.json().path("outcome").asText()).isEqualTo("rejected");
        assertThat(GROUP.get("/v1/registry/never").status()).isEqualTo(404);
    }

    @Test
    void closingASessionIsIdempotent() {
        String session = open();
        assertThat(GROUP.put("/v1/registry/last", "1", headers(session, 1)).status())
                .isEqualTo(200);
        for (int i = 0; i < 2; i++) {
            Answer closed = GROUP.delete("/v1/sessions/" + session);
            assertThat(closed.status()).as(closed.toString()).isEqualTo(200);
            assertThat(closed.json().path("id").asText()).isEqualTo(session);
        }
        assertThat(GROUP.put("/v1/registry/last", "2", headers(session, 2)).status())
                .isEqualTo(410);
    }

    @ParameterizedTest
    @ValueSource(strings = {"0/5", "1/x", "-1/2", "1/99999999999999999999", "%0A/1"})
    void anInvalidSessionIdCannotBeClosed(String id) {
        Answer refused = GROUP.delete("/v1/sessions/" + id);
        assertThat(refused.status()).as(refused.toString()).isEqualTo(400);
        assertThat(refused.json().path("outcome").asText()).isEqualTo("rejected");
    }

    @Test
    void eachOfManyShortLivedClientsHasASession() {
        for (int client = 0; client < 2 * SESSIONS_MAX; client++) {
            String session = open();
            Answer written = GROUP.put("/v1/registry/short-lived", "1", headers(session, 1));
            assertThat(written.status()).as(written.toString()).isEqualTo(200);
            assertThat(GROUP.delete("/v1/sessions/" + session).status()).isEqualTo(200);
        }
    }

    @ParameterizedTest
    @DisplayName("C4 invalid session headers are rejected")
    @CsvSource({
        "Ringfence-Session, 1/2, Ringfence-Session, 1/2",
        "Ringfence-Sequence, 1, Ringfence-Acknowledged, 1",
        "Ringfence-Session, 1/2, Ringfence-Sequence, 0",
        "Ringfence-Session, 1/2, Ringfence-Sequence, -1",
        "Ringfence-Session, 1/2, Ringfence-Sequence, x",
        "Ringfence-Session, 12, Ringfence-Sequence, 1",
        "Ringfence-Session, 0/0, Ringfence-Sequence, 1",
        "Ringfence-Session, 0/1, Ringfence-Sequence, 1"
    })
    void invalidSessionHeadersAreRejected(
            String name, String value, String other, String otherValue) {
        Answer answer = GROUP.put("/v1/registry/no", "1", name, value, other, otherValue);
        assertThat(answer.status()).as(answer.toString()).isEqualTo(400);
        assertThat(answer.json().path("outcome").asText()).isEqualTo("rejected");
    }
}
