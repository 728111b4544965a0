package io.ringfence.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.ringfence.http.HttpGroup.Answer;
import io.ringfence.http.internal.server.HttpException;
import io.ringfence.http.internal.server.NodeMetrics;
import java.net.ServerSocket;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node that is about to join rejects every request, and gives the reason. */
class NodeWithoutGroupHttpTest {
    private static HttpGroup group;

    @BeforeAll
    static void start() {
        group = new HttpGroup();
    }

    @AfterAll
    static void end() {
        group.close();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/v1/registry/k",
                "/v1/registry",
                "/v1/status",
                "/v1/cluster",
                "/health/ready",
                "/ready"
            })
    void everyRequestIsRejectedWithTheReason(String path) {
        Answer answer = group.get(path);
        assertThat(answer.status()).isEqualTo(503);
        assertThat(answer.json().path("outcome").asText()).isEqualTo("rejected");
        assertThat(answer.json().path("detail").asText()).isEqualTo("the node is starting");
        assertThat(answer.header("Retry-After")).isEqualTo("1");
    }

    /** It gives up permanently on status 503, but reconnects after a stream has ended. */
    @Test
    void aBrowsersEventSourceReconnects() {
        assertThat(group.get("/v1/watch").status()).isEqualTo(503);
        Answer answer =
                group.send(group.request("/v1/watch").header("Accept", "text/event-stream").GET());
        assertThat(answer.status()).isEqualTo(200);
        assertThat(answer.header("Content-Type")).startsWith("text/event-stream");
        assertThat(answer.text().lines())
                .contains("retry: 1000", "event: end")
                .anyMatch(line -> line.startsWith("data: {") && line.contains("is starting"));
    }

    @Test
    void aWriteIsRejectedToo() {
        assertThat(group.put("/v1/registry/k", "v").status()).isEqualTo(503);
        assertThat(group.delete("/v1/registry/k").status()).isEqualTo(503);
    }

    @Test
    void theProcessIsAlive() {
        assertThat(group.get("/health/alive").status()).isEqualTo(200);
        assertThat(group.get("/alive").status()).isEqualTo(200);
    }

    private static HttpListening at(int port) {
        return HttpListening.at("127.0.0.1", port);
    }

    @Test
    void aPortInUseIsReportedInOneSentence() throws Exception {
        try (ServerSocket taken = new ServerSocket(0);
                NodeMetrics metrics = NodeMetrics.start()) {
            int port = taken.getLocalPort();
            SwitchedGroup none = new SwitchedGroup("");
            Assertions.assertThatThrownBy(
                            () -> none.listen(ConfigFactory.load(), at(port).forServer(), metrics))
                    .isInstanceOf(HttpException.class)
                    .hasMessage(
                            "HTTP cannot be bound to 127.0.0.1:" + port + ": the port is in use");
        }
    }
}
