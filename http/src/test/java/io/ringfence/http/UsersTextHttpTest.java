package io.ringfence.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.http.HttpGroup.Answer;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Text in a request is stored and looked up exactly, or else rejected. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class UsersTextHttpTest {
    @AutoClose private static final HttpGroup GROUP = HttpGroup.serving();

    private static Answer post(String path, byte[] body) {
        return GROUP.send(GROUP.request(path).POST(BodyPublishers.ofByteArray(body)));
    }

    private static Answer post(String path, String body) {
        return post(path, body.getBytes(StandardCharsets.UTF_8));
    }

    private static void assertRefused(Answer answer, String detail) {
        assertThat(answer.status()).as(answer.toString()).isEqualTo(400);
        assertThat(answer.json().path("detail").asText()).contains(detail);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "/v1/transactions | {'then':[~{'put':'latin','value':'caf\u00e9'}]}",
                "/v1/transactions | {'then':[{'put':'latin','value':'\u00c0\u00af'}]}",
                "/v1/leases/latin | {'holder':'caf\u00e9','ttlMillis':1000}",
                "/v1/members/add | {'replicas':['caf\u00e9']}",
                "/v1/leader/transfer | {'to':'caf\u00e9'}"
            })
    void aBodyThatIsNotUtf8IsRejected(String path, String latin1) {
        byte[] body =
                latin1.replace('\'', '"').replace('~', '\n').getBytes(StandardCharsets.ISO_8859_1);
        assertRefused(post(path, body), "the body is not UTF-8");
        assertThat(GROUP.get("/v1/registry/latin").status()).isEqualTo(404);
    }

    /** JSON can express text that UTF-8 cannot. */
    @Test
    void anUnpairedSurrogateIsRejected() {
        String half = "{\"then\":[{\"put\":\"half\",\"value\":\"\\ud83d\"}]}";
        assertRefused(post("/v1/transactions", half), "value");
        assertThat(GROUP.get("/v1/registry/half").status()).isEqualTo(404);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/v1/registry?prefix=caf%E9",
                "/v1/registry?after=caf%E9&limit=1",
                "/v1/leases?prefix=caf%E9",
                "/v1/watch?from=1&prefix=caf%E9"
            })
    void aQueryThatIsNotUtf8IsRejected(String target) {
        assertRefused(GROUP.get(target), "the query is not UTF-8");
    }

    @Test
    void aKeyIsNeverAttachedToTheWrongLease() {
        Answer answer = GROUP.put("/v1/registry/under?lease=caf%E9&token=1/1", "v");
        assertRefused(answer, "the query is not UTF-8");
    }

    @Test
    void theReplacementCharacterIsValidText() {
        assertThat(GROUP.put("/v1/registry/%EF%BF%BD", "v").status()).isEqualTo(200);
        JsonNode listing = GROUP.get("/v1/registry?prefix=%EF%BF%BD").json();
        assertThat(listing.path("items")).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "/v1/transactions | {'if':[{'key':'k','absent':true}],'if':[],"
                        + "'then':[{'delete':'k'}]} | 'if'",
                "/v1/transactions | {'then':[{'delete':'other','delete':'k'}]} | 'delete'",
                "/v1/leases/l | {'holder':'a','ttlMillis':1,'ttlMillis':60000} | 'ttlMillis'",
                "/v1/members/remove | {'replicas':['r3'],'replicas':['r1']} | 'replicas'",
                "/v1/leader/transfer | {'to':'r1','to':'r2'} | 'to'"
            })
    void aDuplicateJsonKeyIsRejected(String path, String body, String name) {
        assertThat(GROUP.put("/v1/registry/k", "v").status()).isEqualTo(200);
        assertRefused(post(path, body.replace('\'', '"')), "Duplicate field " + name);
        assertThat(GROUP.get("/v1/registry/k").text()).isEqualTo("v");
    }

    @Test
    void trailingContentAfterJsonIsRejected() {
        String two = "{\"then\":[{\"get\":\"k\"}]}{\"then\":[{\"put\":\"second\",\"value\":\"\"}]}";
        assertRefused(post("/v1/transactions", two), "the body is not JSON");
    }
}
