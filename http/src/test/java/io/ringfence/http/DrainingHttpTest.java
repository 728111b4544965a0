package io.ringfence.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.ringfence.http.internal.server.Draining;
import io.ringfence.http.internal.server.HttpServer;
import io.ringfence.http.internal.server.NodeMetrics;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** A node that has left its cluster, and whose HTTP server shuts down. */
class DrainingHttpTest {
    /** Shorter than the server's maximum wait for a quiet period. */
    private static final Duration ASKING = Duration.ofSeconds(1);

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final NodeMetrics metrics = NodeMetrics.start();
    private HttpServer server;

    @BeforeEach
    void start() {
        server =
                new SwitchedGroup("the node is stopping")
                        .listen(
                                ConfigFactory.load(),
                                HttpListening.at("127.0.0.1", 0).forServer(),
                                metrics);
    }

    @AfterEach
    void end() {
        server.close();
        metrics.close();
    }

    private HttpResponse<Void> put() throws IOException, InterruptedException {
        URI key = URI.create(server.urlAt("127.0.0.1") + "/v1/registry/k");
        HttpRequest put = HttpRequest.newBuilder(key).PUT(BodyPublishers.ofString("v")).build();
        return http.send(put, BodyHandlers.discarding());
    }

    @Test
    void aDrainingNodeKeepsNoConnectionOpen() throws Exception {
        HttpResponse<Void> answer = put();
        assertThat(answer.statusCode()).isEqualTo(503);
        assertThat(answer.headers().allValues("Connection")).containsExactly("close");
    }

    @Test
    @DisplayName("L14 a client of a stopping node gets a response, or cannot connect")
    void requestsAreAnsweredWhileTheyKeepArriving() throws Exception {
        put();
        long begun = System.nanoTime();
        CompletableFuture<Void> ending = CompletableFuture.runAsync(server::close);
        long answered = begun;
        long longestGap = 0;
        try {
            for (long now = begun; now - begun < ASKING.toNanos(); now = System.nanoTime()) {
                assertThat(put().statusCode()).isEqualTo(503);
                longestGap = Math.max(longestGap, System.nanoTime() - answered);
                answered = now;
            }
        } catch (IOException e) {
            // After a quiet period the server stops, and may still answer or cut off a request.
            assertThat(Duration.ofNanos(Math.max(longestGap, System.nanoTime() - answered)))
                    .as("a busy machine held this client up for that long before %s", e)
                    .isGreaterThanOrEqualTo(Draining.QUIET);
        }
        ending.join();
        assertThatThrownBy(this::put).isInstanceOf(ConnectException.class);
    }
}
