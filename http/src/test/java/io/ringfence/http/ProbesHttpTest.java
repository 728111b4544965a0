package io.ringfence.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.http.HttpGroup.Answer;
import java.io.IOException;
import java.net.Socket;
import java.net.http.HttpRequest.BodyPublishers;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Requests as load balancers, scripts and caches send them. */
class ProbesHttpTest {
    private static HttpGroup group;

    @BeforeAll
    static void serve() {
        group = HttpGroup.serving();
        assertThat(group.put("/v1/registry/k?timeout=30s", "value").status()).isEqualTo(200);
    }

    @AfterAll
    static void end() {
        group.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"/health/ready", "/health/alive", "/v1/registry/k"})
    void http10NeedsNoHost(String path) throws IOException {
        try (Socket socket = new Socket("127.0.0.1", group.port())) {
            socket.setSoTimeout(20_000);
            socket.getOutputStream()
                    .write(("GET " + path + " HTTP/1.0\r\n\r\n").getBytes(ISO_8859_1));
            String answer = new String(socket.getInputStream().readAllBytes(), ISO_8859_1);
            assertThat(answer).matches("(?s)HTTP/1\\.[01] 200 .*");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/",
                "/health/ready",
                "/health/alive",
                "/metrics",
                "/v1/status",
                "/v1/registry/k"
            })
    void headIsGetWithoutABody(String path) {
        Answer got = group.get(path);
        Answer head = group.send(group.request(path).method("HEAD", BodyPublishers.noBody()));
        assertThat(head.status()).isEqualTo(200).isEqualTo(got.status());
        assertThat(head.response().body()).isEmpty();
        assertThat(head.header("Content-Type")).isEqualTo(got.header("Content-Type"));
        assertThat(head.header("ETag")).isEqualTo(got.header("ETag"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/health/ready",
                "/health/alive",
                "/metrics",
                "/v1/status",
                "/v1/cluster",
                "/v1/registry",
                "/v1/registry/k",
                "/v1/registry/none",
                "/v1/none"
            })
    void responsesAreNotCacheable(String path) {
        assertThat(group.get(path).response().headers().allValues("Cache-Control"))
                .containsExactly("no-store");
    }

    @ParameterizedTest
    @ValueSource(strings = {"%s", "W/%s", "\"7777\", %s", "*"})
    void aCurrentEtagYieldsNotModified(String known) {
        String tag = group.get("/v1/registry/k").header("ETag");
        Answer answer =
                group.send(
                        group.request("/v1/registry/k")
                                .header("If-None-Match", known.formatted(tag))
                                .GET());
        assertThat(answer.status()).isEqualTo(304);
        assertThat(answer.response().body()).isEmpty();
        assertThat(answer.header("ETag")).isEqualTo(tag);
    }

    @Test
    void aStaleEtagYieldsTheNewValue() {
        Answer answer =
                group.send(
                        group.request("/v1/registry/k").header("If-None-Match", "\"7777\"").GET());
        assertThat(answer.status()).isEqualTo(200);
        assertThat(answer.response().body()).isNotEmpty();
    }
}
