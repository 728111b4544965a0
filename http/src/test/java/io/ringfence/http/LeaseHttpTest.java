package io.ringfence.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.http.HttpGroup.Answer;
import java.net.http.HttpRequest.BodyPublishers;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class LeaseHttpTest {
    private static final String MINUTE = "{\"holder\":\"%s\",\"ttlMillis\":60000}";

    private static HttpGroup group;

    @BeforeAll
    static void serve() {
        group = HttpGroup.serving();
        assertThat(group.put("/v1/registry/first?timeout=30s", "x").status()).isEqualTo(200);
    }

    @AfterAll
    static void end() {
        group.close();
    }

    private static Answer send(String method, String path, String body) {
        return group.send(group.request(path).method(method, BodyPublishers.ofString(body)));
    }

    private static Answer acquire(String name, String holder) {
        return send("POST", "/v1/leases/" + name, MINUTE.formatted(holder));
    }

    /** The token of a successful acquisition, as the body for later requests. */
    private static String token(Answer acquired) {
        assertThat(acquired.status()).as(acquired.toString()).isEqualTo(200);
        return "{\"token\":" + acquired.json().path("token") + "}";
    }

    private static void assertConflict(Answer answer, String outcome, String detail) {
        assertThat(answer.status()).as(answer.toString()).isEqualTo(409);
        assertThat(answer.header("Content-Type")).isEqualTo("application/problem+json");
        assertThat(answer.json().path("outcome").asText()).isEqualTo(outcome);
        assertThat(answer.json().path("detail").asText()).contains(detail);
    }

    private static void assertLives(Answer answer) {
        assertThat(answer.status()).as(answer.toString()).isEqualTo(200);
        assertThat(answer.json().path("expiresInMillis").asLong()).isBetween(1L, 60_000L);
    }

    @Test
    void anAcquiredLeaseHasATokenAndATtl() {
        JsonNode granted = acquire("plain", "a").json();
        assertThat(granted.path("token").path("epoch").asLong()).isPositive();
        assertThat(granted.path("token").path("index").asLong()).isPositive();
        assertThat(granted.path("expiresInMillis").asLong()).isEqualTo(60_000);
    }

    @Test
    void aContenderLearnsTheHolderAndTheExpiry() {
        String token = token(acquire("held", "a"));
        Answer held = acquire("held", "b");
        assertConflict(held, "held", "held is held by a for another ");
        assertThat(held.json().path("holder").asText()).isEqualTo("a");
        assertThat(held.json().path("expiresInMillis").asLong()).isBetween(1L, 60_000L);
        assertLives(send("POST", "/v1/leases/held/check", token));
    }

    @Test
    void aLeaseIsRenewedCheckedAndReleasedByItsToken() {
        String token = token(acquire("kept", "a"));
        assertLives(send("PUT", "/v1/leases/kept", token));
        assertLives(send("POST", "/v1/leases/kept/check", token));
        Answer released = send("DELETE", "/v1/leases/kept", token);
        assertThat(released.json().path("expiresInMillis").asLong(-1)).isZero();
        assertThat(released.json().path("token"))
                .hasToString(token.substring(9, token.length() - 1));
        assertConflict(send("PUT", "/v1/leases/kept", token), "fenced", "nobody holds kept");
        assertThat(acquire("kept", "b").status()).isEqualTo(200);
    }

    @Test
    void aRenewalMayChangeTheTtl() {
        JsonNode token = acquire("shorter", "a").json().path("token");
        Answer renewed =
                send("PUT", "/v1/leases/shorter", "{\"ttlMillis\":7,\"token\":" + token + "}");
        assertThat(renewed.json().path("expiresInMillis").asLong()).isEqualTo(7);
    }

    @Test
    @DisplayName("F5 every request with an older token is fenced, and learns the current token")
    void anOlderTokenIsFenced() {
        String older = token(acquire("fenced", "a"));
        Answer newer = acquire("fenced", "a");
        for (String method : new String[] {"PUT", "DELETE"}) {
            Answer fenced = send(method, "/v1/leases/fenced", older);
            assertConflict(fenced, "fenced", "this token is no longer valid");
            assertThat(fenced.json().path("current")).isEqualTo(newer.json().path("token"));
        }
        assertConflict(send("POST", "/v1/leases/fenced/check", older), "fenced", "the last token");
        assertLives(send("POST", "/v1/leases/fenced/check", token(newer)));
    }

    @Test
    void aTokenMayBeGivenInTheUrl() {
        JsonNode token = acquire("target", "a").json().path("token");
        String text = token.path("epoch").asText() + "/" + token.path("index").asText();
        assertThat(group.delete("/v1/leases/target?token=" + text).status()).isEqualTo(200);
        assertThat(group.delete("/v1/leases/target?token=3-4").status()).isEqualTo(400);
    }

    @Test
    void aNameMayBeAnyText() {
        String token = token(acquire("%C3%A9%2Fa%20b%2Fcheck", "a"));
        assertLives(send("POST", "/v1/leases/%C3%A9%2Fa%20b%2Fcheck/check", token));
        assertConflict(acquire("%c3%a9%2fa%20b%2fcheck", "b"), "held", "é/a b/check is held by a");
    }

    @Test
    void heldLeasesAreListed() {
        JsonNode first = acquire("list%2F1", "a").json().path("token");
        JsonNode second = acquire("list%2F2", "b").json().path("token");
        JsonNode page = group.get("/v1/leases?prefix=list/&limit=1").json();
        assertThat(page.path("more").asBoolean()).isTrue();
        assertThat(page.path("items")).hasSize(1);
        JsonNode item = page.path("items").path(0);
        assertThat(item.path("name").asText()).isEqualTo("list/1");
        assertThat(item.path("holder").asText()).isEqualTo("a");
        assertThat(item.path("token")).isEqualTo(first);
        assertThat(item.path("expiresInMillis").asLong()).isBetween(1L, 60_000L);
        JsonNode rest = group.get("/v1/leases?prefix=list/&after=list/1").json();
        assertThat(rest.path("items")).hasSize(1);
        assertThat(rest.path("items").path(0).path("token")).isEqualTo(second);
        assertThat(rest.path("more").asBoolean(true)).isFalse();
        assertThat(group.get("/v1/leases?limit=0").status()).isEqualTo(400);
    }

    @Test
    void oneLeaseIsLookedUp() {
        JsonNode token = acquire("one%2Fx", "a").json().path("token");
        JsonNode found = group.get("/v1/leases/one%2Fx").json();
        assertThat(found.path("name").asText()).isEqualTo("one/x");
        assertThat(found.path("holder").asText()).isEqualTo("a");
        assertThat(found.path("token")).isEqualTo(token);
        Answer prefix = group.get("/v1/leases/one");
        assertThat(prefix.status()).isEqualTo(404);
        assertThat(prefix.json().path("detail").asText()).isEqualTo("nobody holds one");
    }

    @Test
    @DisplayName("a late renewal is reported as expired, not as fenced by its own token")
    void anExpiredLeaseIsReportedAsExpired() {
        JsonNode token = acquire("over", "a").json().path("token");
        String renewal = "{\"ttlMillis\":1,\"token\":" + token + "}";
        assertThat(send("PUT", "/v1/leases/over", renewal).status()).isEqualTo(200);
        group.eventually(() -> assertThat(group.get("/v1/leases/over").status()).isEqualTo(404));
        Answer late = send("PUT", "/v1/leases/over", renewal);
        assertConflict(late, "fenced", "the lease over has expired: acquire it again");
        assertThat(late.json().path("current")).isEqualTo(token);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "POST | x | no json | the body is not JSON",
                "POST | x | | has no holder",
                "POST | x | {\"ttlMillis\":5} | has no holder",
                "POST | x | {\"holder\":7,\"ttlMillis\":5} | has no holder",
                "POST | x | {\"holder\":\"a\"} | has no ttlMillis",
                "POST | x | {\"holder\":\"a\",\"ttlMillis\":\"5\"} | not a number of milliseconds",
                "POST | x | {\"holder\":\"a\",\"ttlMillis\":1e3} | not a number of milliseconds",
                "POST | x | {\"holder\":\"a\",\"ttlMillis\":0} | a lease lives 1 to 86400000 ms",
                "POST | x | {\"holder\":\"\",\"ttlMillis\":5} | a holder has 1 to 256 bytes",
                "POST | %ff | {\"holder\":\"a\",\"ttlMillis\":5} | the lease's name is not UTF-8",
                "POST | x/check | {} | has no token",
                "PUT | x | {\"token\":{\"epoch\":1}} | has no token",
                "PUT | x | {\"token\":{\"epoch\":-1,\"index\":5}} | -1",
                "PUT | x | {\"token\":{\"epoch\":1,\"index\":0}} | no entry has the id 1/0",
                "PUT | x | {\"token\":{\"epoch\":0,\"index\":0}} | no lease has the token 0/0",
                "DELETE | x | | has no token",
            })
    void invalidInputIsABadRequest(String method, String path, String body, String detail) {
        Answer answer = send(method, "/v1/leases/" + path, body == null ? "" : body);
        assertThat(answer.status()).as(answer.toString()).isEqualTo(400);
        assertThat(answer.text()).doesNotContain("Source");
        assertThat(answer.json().path("outcome").asText()).isEqualTo("rejected");
        assertThat(answer.json().path("detail").asText()).contains(detail);
    }

    @Test
    void aNameHasBounds() {
        assertThat(acquire("x".repeat(256), "a").status()).isEqualTo(200);
        assertThat(acquire("x".repeat(257), "a").json().path("detail").asText())
                .isEqualTo("a lease's name has 1 to 256 bytes of UTF-8, but was 257");
        assertThat(acquire("", "a").status()).isEqualTo(400);
        assertThat(group.get("/v1/leases/a/b").status()).isEqualTo(404);
        assertThat(send("POST", "/v1/leases/x", " ".repeat(5_000)).status()).isEqualTo(413);
        assertThat(send("PATCH", "/v1/leases/x", "").status()).isEqualTo(405);
    }

    @Test
    void timestampsGrow() {
        JsonNode first = send("POST", "/v1/timestamps?count=10", "").json();
        assertThat(first.path("count").asInt()).isEqualTo(10);
        assertThat(first.path("epoch").asLong()).isPositive();
        long nowMicros = System.currentTimeMillis() * 1_000;
        // The replicated clock has ticks of its own, which may come up to 1 ms earlier.
        assertThat(first.path("first").asLong())
                .isBetween(nowMicros - 60_000_000, nowMicros + 1_000);
        JsonNode second = send("POST", "/v1/timestamps", "").json();
        assertThat(second.path("count").asInt()).isEqualTo(1);
        assertThat(second.path("first").asLong())
                .isGreaterThanOrEqualTo(first.path("first").asLong() + 10);
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "-1", "1000001", "x", "1.5", "99999999999", ""})
    void aCountOfTimestampsHasBounds(String count) {
        Answer answer = send("POST", "/v1/timestamps?count=" + count, "");
        assertThat(answer.status()).as(answer.toString()).isEqualTo(400);
        assertThat(answer.json().path("outcome").asText()).isEqualTo("rejected");
    }

    private static String inTarget(String lease, JsonNode token) {
        String id = token.path("epoch").asText() + "/" + token.path("index").asText();
        return "?lease=" + lease + "&token=" + id;
    }

    @Test
    @DisplayName("a key attached to a lease is deleted on expiry, even without further writes")
    void aKeyExpiresWithItsLease() {
        JsonNode token = acquire("owner", "a").json().path("token");
        Answer put = group.put("/v1/registry/member" + inTarget("owner", token), "here");
        assertThat(put.status()).as(put.toString()).isEqualTo(200);
        assertThat(group.get("/v1/registry/member").text()).isEqualTo("here");
        send("PUT", "/v1/leases/owner", "{\"ttlMillis\":300,\"token\":" + token + "}");
        group.eventually(
                () -> assertThat(group.get("/v1/registry/member").status()).isEqualTo(404));
        assertConflict(
                group.put("/v1/registry/member" + inTarget("owner", token), "late"),
                "fenced",
                "the lease owner has expired");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "?lease=x | lease and token must be given together",
                "?token=3/17 | lease and token must be given together",
                "?lease=x&token=3 | has to be an epoch and an index",
                "?lease=x&token=0/0 | no lease has the token 0/0",
                "?lease=&token=3/17 | a lease's name has 1 to 256 bytes"
            })
    void anInvalidLeaseParameterIsABadRequest(String query, String detail) {
        Answer answer = group.put("/v1/registry/k" + query, "x");
        assertThat(answer.status()).as(answer.toString()).isEqualTo(400);
        assertThat(answer.json().path("detail").asText()).contains(detail);
    }
}
