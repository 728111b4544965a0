package io.ringfence.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A node on loopback without a token. In the tables, a semicolon separates headers. */
class BrowsersHttpTest {
    private static final String TRANSACTION = "{\"then\":[{\"put\":\"%s\",\"value\":\"1\"}]}";

    private static HttpGroup group;

    @BeforeAll
    static void start() {
        group =
                new HttpGroup(
                        HttpListening.at("127.0.0.1", 0),
                        ConfigFactory.parseString("ringfence.http.allowed-hosts = [Ops.example]"));
        group.goesUp();
    }

    @AfterAll
    static void end() {
        group.close();
    }

    @ParameterizedTest
    @CsvSource({
        "403, Host: 127.0.0.1:1; Origin: https://other.example",
        "403, Host: 127.0.0.1:1; Origin: null",
        "403, Host: 127.0.0.1:1; Origin: http://127.0.0.1:2",
        "403, Host: localhost:1; Origin: http://localhost:2; Sec-Fetch-Site: same-site",
        "403, Host: localhost:1; Sec-Fetch-Site: cross-site",
        "403, Host: other.example:1; Origin: http://other.example:1",
        "200, Host: 127.0.0.1:1",
        "200, Host: upstream",
        "200, Host: 127.0.0.1:1; Origin: http://127.0.0.1:1",
        "200, Host: 127.0.0.1:1; Origin: https://a.example; Sec-Fetch-Site: same-origin",
        "200, Host: 127.0.0.1:1; Origin: http://a.example; X-Forwarded-Host: a.example",
        "200, Host: 127.0.0.1:1; Origin: https://ops.example; Sec-Fetch-Site: cross-site"
    })
    void onlyPagesFromAllowedHostsMayWrite(int status, String headers) throws IOException {
        String key = "k" + Integer.toHexString(headers.hashCode());
        assertThat(send("POST /v1/transactions", headers, TRANSACTION.formatted(key)))
                .isEqualTo(status);
        assertThat(group.get("/v1/registry/" + key).status()).isEqualTo(status == 200 ? 200 : 404);
    }

    @Test
    void anEmptyFormStartsNoEpoch() throws IOException {
        String form = "Host: localhost; Origin: http://other.example";
        assertThat(send("POST /v1/leader/new-epoch", form, "")).isEqualTo(403);
    }

    @ParameterizedTest
    @CsvSource({
        "403, /v1/backup, Host: other.example; User-Agent: Mozilla/5.0",
        "403, /v1/status, Host: other.example; User-Agent: curl; Accept-Language: en",
        "403, /v1/status, Host: other.example; Accept-Language: en; X-Forwarded-For: 10.0.0.1",
        "403, /v1/status, Host: 127.0.0.1.other.example; Accept-Language: en",
        "200, /health/alive, Host: other.example; Accept-Language: en",
        "200, /v1/status, Host: ops.example:8081; Accept-Language: en",
        "200, /v1/status, Host: [::1]:8081; Accept-Language: en",
        "200, /v1/status, Host: LOCALHOST; Accept-Language: en",
        "200, /v1/status, Host: alias; User-Agent: curl/8",
        "200, /v1/status, Host: alias; User-Agent: Mozilla/5.0 PowerShell/7",
        "200, /v1/status, Host: alias; Accept-Language: *; Sec-Fetch-Mode: cors",
        "200, /v1/status, Host: a.example; Accept-Language: en; Via: 1.1 proxy",
        "200, /v1/status, Host: a.example; Origin: x; Sec-Fetch-Site: none; Forwarded: for=x"
    })
    void aBrowserReadsOnlyThroughAKnownHostName(int status, String path, String headers)
            throws IOException {
        assertThat(send("GET " + path, headers, "")).isEqualTo(status);
    }

    private static int send(String line, String headers, String body) throws IOException {
        String request =
                "%s HTTP/1.1\n%s\nContent-Type: text/plain\nContent-Length: %d\n\n%s"
                        .formatted(line, headers.replace("; ", "\n"), body.length(), body);
        try (RawClient client = new RawClient(group.port(), request)) {
            return client.status();
        }
    }
}
