package io.ringfence.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.http.HttpGroup.Answer;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Atomic changes of several keys, over HTTP. */
class TransactionHttpTest {
    @AutoClose private static final HttpGroup GROUP = HttpGroup.serving();

    private static HttpRequest.Builder transaction(String body) {
        return GROUP.request("/v1/transactions")
                .POST(BodyPublishers.ofString(body.replace('\'', '"')));
    }

    private static JsonNode done(HttpRequest.Builder request) {
        Answer answer = GROUP.send(request);
        assertThat(answer.status()).as(answer.toString()).isEqualTo(200);
        return answer.json();
    }

    @Test
    void checksSelectTheBranch() {
        String body =
                "{'if':[{'key':'t/a','absent':true}],'then':[{'put':'t/a','value':'\u00fc'},"
                        + "{'put':'t/b','valueBase64':'/w=='}],'else':[{'get':'t/a'},{'get':'t/b'},"
                        + "{'delete':'t/c'}]}";
        JsonNode first = done(transaction(body));
        long index = first.path("index").longValue();
        assertThat(first.toString())
                .isEqualTo(
                        ("{'succeeded':true,'results':[{'put':'t/a','version':%1$d},"
                                        + "{'put':'t/b','version':%1$d}],'epoch':1,'index':%1$d}")
                                .replace('\'', '"')
                                .formatted(index));
        JsonNode second = done(transaction(body));
        assertThat(second.path("succeeded").asBoolean()).isFalse();
        assertThat(second.path("results").toString())
                .isEqualTo(
                        ("[{'get':'t/a','found':true,'version':%1$d,'value':'\u00fc'},"
                                        + "{'get':'t/b','found':true,'version':%1$d,"
                                        + "'valueBase64':'/w=='},{'delete':'t/c','found':false}]")
                                .replace('\'', '"')
                                .formatted(index));
    }

    @Test
    void aTransactionInASessionIsAppliedOnce() {
        String session =
                GROUP.send(GROUP.request("/v1/sessions").POST(BodyPublishers.noBody()))
                        .json()
                        .path("id")
                        .asText();
        String body = "{'if':[{'key':'once','absent':true}],'then':[{'put':'once','value':'1'}]}";
        HttpRequest.Builder request =
                transaction(body)
                        .header("Ringfence-Session", session)
                        .header("Ringfence-Sequence", "1");
        JsonNode first = done(request);
        assertThat(first.path("succeeded").asBoolean()).isTrue();
        assertThat(done(request)).isEqualTo(first);
        assertThat(done(transaction(body)).path("succeeded").asBoolean()).isFalse();
    }

    /** Exceeds both the body limit and the command size limit. */
    @ParameterizedTest
    @ValueSource(ints = {2 * 1024 * 1024, 256 * 1024})
    void anOversizedTransactionReportsTheTransactionLimit(int bytes) {
        String value = "x".repeat(bytes);
        Answer answer =
                GROUP.send(transaction("{'then':[{'put':'large','value':'" + value + "'}]}"));
        assertThat(answer.status()).as(answer.toString()).isEqualTo(413);
        assertThat(answer.json().path("detail").asText())
                .doesNotContain("value")
                .endsWith(" has at most 262144 bytes");
        assertThat(answer.json().path("bytesMax").asInt()).isEqualTo(262_144);
    }

    /** Each error names the kind of body. */
    @ParameterizedTest
    @CsvSource({
        "/v1/registry/k, PUT, a value has at most 1000 bytes",
        "/v1/leases/l, POST, a request for a lease has at most 4096 bytes",
        "/v1/leader/transfer, POST, a request to move the leader has at most 4096 bytes",
        "/v1/members/add, POST, a membership change has at most 65536 bytes"
    })
    void eachOversizedBodyReportsItsOwnLimit(String path, String method, String detail) {
        BodyPublisher large = BodyPublishers.ofString("x".repeat(70_000));
        Answer answer = GROUP.send(GROUP.request(path).method(method, large));
        assertThat(answer.status()).as(answer.toString()).isEqualTo(413);
        assertThat(answer.json().path("detail").asText()).isEqualTo(detail);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "{} | a transaction has at least one operation",
                "{'then':{}} | then is not an array",
                "{'when':[]} | 'when' is not an allowed field; allowed are else, if, then",
                "{'then':[{'put':'a'}]} | either value or valueBase64",
                "{'then':[{'put':'a','value':1}]} | value is not a string",
                "{'then':[{'put':'a','valueBase64':'?'}]} | valueBase64 is not valid Base64",
                "{'then':[{'del':'a'}]} | 'del' is not an allowed field; allowed are get",
                "{'then':[{'get':''}]} | a key has 1 to 512 bytes",
                "{'if':[{'key':'a','version':'x'}]} | version is \"x\", which is not a number",
                "{'if':[{'key':'a','version':1,'value':'b'}]} | 'value' is not an allowed",
                "{'if':[{'lease':'a','token':'x'}]} | token is 'x'",
                "{'if':['a']} | key is not a string",
                "[] | this is not a JSON object",
                "{ | the body is not JSON"
            })
    void anInvalidTransactionIsRejected(String body, String detail) {
        Answer answer = GROUP.send(transaction(body));
        assertThat(answer.status()).as(answer.toString()).isEqualTo(400);
        assertThat(answer.json().path("detail").asText()).contains(detail);
    }
}
