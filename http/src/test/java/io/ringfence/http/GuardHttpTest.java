package io.ringfence.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.http.HttpGroup.Answer;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A node that requires a token. */
class GuardHttpTest {
    private static final String TOKEN = "s3cret.token";

    private static HttpGroup group;

    @BeforeAll
    static void start() {
        group = new HttpGroup(HttpListening.at("127.0.0.1", 0).withToken(Token.of(TOKEN)));
        group.goesUp();
    }

    @AfterAll
    static void end() {
        group.close();
    }

    private static Answer ask(String method, String path, String... headers) {
        HttpRequest.Builder request =
                group.request(path).method(method, BodyPublishers.ofString("x"));
        return group.send(headers.length == 0 ? request : request.headers(headers));
    }

    private static void assertNotLetIn(Answer answer, String detail) {
        assertThat(answer.status()).as(answer.toString()).isEqualTo(401);
        assertThat(answer.header("WWW-Authenticate")).startsWith("Bearer");
        assertThat(answer.header("Content-Type")).startsWith("application/problem+json");
        assertThat(answer.json().path("outcome").asText()).isEqualTo("rejected");
        assertThat(answer.json().path("detail").asText()).contains(detail);
        assertThat(answer.text()).doesNotContain(TOKEN);
    }

    @ParameterizedTest
    @CsvSource({
        "PUT, /v1/registry/k",
        "GET, /v1/registry/k",
        "DELETE, /v1/registry/k",
        "GET, /v1/registry",
        "GET, /v1/status",
        "GET, /v1/cluster",
        "POST, /v1/snapshot",
        "POST, /v1/leader/step-down",
        "GET, /page/",
        "GET, /page/../v1/status",
        "GET, /page/page.js/",
        "GET, /nowhere",
        "GET, /health/../v1/status",
        "GET, /health/ready/",
        "GET, //health/ready"
    })
    void requestsWithoutATokenAreRejected(String method, String path) {
        assertNotLetIn(ask(method, path), "requires a bearer token");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Bearer s3cret.toke",
                "Bearer s3cret.tokeN",
                "Bearer s3cret.token.",
                "Bearer x"
            })
    void aWrongTokenIsRejected(String credentials) {
        assertNotLetIn(ask("GET", "/v1/status", "Authorization", credentials), "is not one");
    }

    @ParameterizedTest
    @ValueSource(strings = {"Basic czNjcmV0LnRva2Vu", "s3cret.token", "Bearer", "Bearer a b"})
    void malformedCredentialsAreRejected(String credentials) {
        assertThat(ask("GET", "/v1/status", "Authorization", credentials).status()).isEqualTo(401);
    }

    @Test
    void aValidTokenIsAccepted() {
        String[] shown = {"Authorization", "Bearer " + TOKEN};
        assertThat(ask("PUT", "/v1/registry/k?timeout=20s", shown).status()).isEqualTo(200);
        assertThat(ask("GET", "/v1/registry/k", shown).text()).isEqualTo("x");
        assertThat(ask("GET", "/nowhere", shown).status()).isEqualTo(404);
        String[] lower = {"authorization", "bearer " + TOKEN};
        assertThat(ask("GET", "/v1/status", lower).status()).isEqualTo(200);
    }

    /** A browser sends no token when it opens a page. The page itself contains no group data. */
    @ParameterizedTest
    @ValueSource(strings = {"/", "/page/page.js", "/page/token.js", "/page/page.css"})
    void theStatusPageIsOpen(String path) {
        assertThat(group.get(path).status()).isEqualTo(200);
        assertThat(ask("PUT", path).status()).isEqualTo(405);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/health/alive",
                "/health/ready",
                "/health/serving",
                "/alive",
                "/ready",
                "/metrics"
            })
    void healthAndMetricsAreOpen(String path) {
        assertThat(group.get(path).status()).isNotEqualTo(401);
    }
}
