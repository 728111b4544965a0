package io.ringfence.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.Socket;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Requests that no client library would send. */
class RawRequestsHttpTest {
    /** Shows whether the connection is still open, and closes it. */
    private static final String LAST =
            "GET /v1/registry/last HTTP/1.1\nHost: x\nConnection: close\n\n";

    private static final Pattern STATUS = Pattern.compile("HTTP/1\\.[01] (\\d{3}) ");

    private static HttpGroup group;

    @BeforeAll
    static void serve() {
        group = HttpGroup.serving();
        assertThat(group.put("/v1/registry/k?timeout=30s", "value").status()).isEqualTo(200);
        assertThat(group.put("/v1/registry/last", "last").status()).isEqualTo(200);
    }

    @AfterAll
    static void end() {
        group.close();
    }

    /** Everything that the server sends before it closes the connection. */
    private static String answers(String requests) throws IOException {
        try (Socket socket = new Socket("127.0.0.1", group.port())) {
            socket.setSoTimeout(60_000);
            socket.getOutputStream().write(requests.replace("\n", "\r\n").getBytes(ISO_8859_1));
            return new String(socket.getInputStream().readAllBytes(), ISO_8859_1);
        }
    }

    private static List<String> statuses(String answers) {
        return STATUS.matcher(answers).results().map(found -> found.group(1)).toList();
    }

    @ParameterizedTest
    @CsvSource({
        "200, GET /v1/registry/k?consistency=local&consistency=strong",
        "200, GET /v1/registry/k?consistency",
        "400, GET /v1/registry/k?consistency=",
        "200, GET /v1/registry/k?&a=b=c",
        "200, GET /v1/registry/%6b",
        "200, GET http://x/v1/registry/k",
        "404, GET /v1/registry/../registry/k",
        "404, GET /v1/registry/%2e%2e/k",
        "404, GET //v1/registry/k",
        "404, GET v1/registry/k",
        "400, GET /v1/registry/",
        "400, GET /v1/registry/%FF",
        "400, GET /v1/registry/%6",
        "404, OPTIONS *",
        "405, OPTIONS /v1/registry/k",
        "405, FROB /v1/registry/k",
        "405, get /v1/registry/k",
    })
    void anOddTargetDoesNotAffectTheNextRequest(String status, String line) throws IOException {
        String request = line + " HTTP/1.1\nHost: x\n\n";
        assertThat(statuses(answers(request + LAST))).containsExactly(status, "200");
    }

    @ParameterizedTest
    @CsvSource({
        "200 200, 'Content-Length: 2~~ab'",
        "200 200, 'Transfer-Encoding: chunked~~2~ab~0~~'",
        "100 200 200, 'Expect: 100-continue~Content-Length: 2~~ab'",
        "400, 'Content-Length: x~~ab'",
        "400, 'Content-Length: 1~Content-Length: 2~~ab'",
        "400, 'Transfer-Encoding: gzip~~2~ab~0~~'",
        "413, 'Content-Length: 5000000000~~'",
        "400, 'X-Any : a~Content-Length: 2~~ab'",
    })
    void theNextRequestIsServedOnlyAfterAnUnambiguousBody(String all, String rest)
            throws IOException {
        String put = "PUT /v1/registry/b HTTP/1.1\nHost: x\n" + rest.replace('~', '\n');
        assertThat(statuses(answers(put + LAST))).containsExactly(all.split(" "));
    }

    @Test
    void anOversizedRequestHeadIsReported() throws IOException {
        String host = " HTTP/1.1\nHost: x\n";
        String line = "GET /v1/registry/" + "k".repeat(9_000) + host + "\n";
        assertThat(statuses(answers(line))).containsExactly("414");
        String header = "GET /v1/registry/k" + host + "X-Any: " + "a".repeat(9_000) + "\n\n";
        assertThat(statuses(answers(header))).containsExactly("431");
    }

    /** Responses keep the order of the requests, whichever thread produces them. */
    @Test
    @Tag("ci")
    void thousandsOfPipelinedRequestsAreAnswered() throws IOException {
        String get = "GET /v1/registry/k HTTP/1.1\nHost: x\n\n";
        String missing = "GET /v1/registry/none HTTP/1.1\nHost: x\n\n";
        String alive = "GET /health/alive HTTP/1.1\nHost: x\n\n";
        List<String> statuses = statuses(answers((get + missing + alive).repeat(1_000) + LAST));
        assertThat(statuses).hasSize(3_001);
        for (int i = 0; i < 3_000; i++) {
            assertThat(statuses.get(i)).isEqualTo(i % 3 == 1 ? "404" : "200");
        }
    }
}
