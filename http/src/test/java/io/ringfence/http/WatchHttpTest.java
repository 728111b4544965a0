package io.ringfence.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.http.HttpGroup.Answer;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Reads of the JDK's client cannot be interrupted, so tests run on a thread that can be abandoned.
 */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class WatchHttpTest {
    private static HttpGroup group;

    @BeforeAll
    static void serve() {
        group = HttpGroup.serving();
        assertThat(group.put("/v1/registry/ready?timeout=30s", "x").status()).isEqualTo(200);
    }

    @AfterAll
    static void end() {
        group.close();
    }

    /** A client of a watch, which reads it block by block. */
    private static final class Stream implements AutoCloseable {
        private final HttpResponse<InputStream> response;
        private final BufferedReader lines;

        private Stream(String path, String... headers) throws IOException, InterruptedException {
            HttpRequest.Builder request = group.request(path).GET();
            if (headers.length > 0) request.headers(headers);
            response =
                    HttpClient.newHttpClient().send(request.build(), BodyHandlers.ofInputStream());
            assertThat(response.statusCode()).isEqualTo(200);
            assertThat(response.headers().firstValue("Content-Type")).contains("text/event-stream");
            lines =
                    new BufferedReader(
                            new InputStreamReader(response.body(), StandardCharsets.UTF_8));
        }

        /** The lines up to the next empty one. */
        List<String> block() throws IOException {
            List<String> block = new ArrayList<>();
            for (String line = lines.readLine(); !line.isEmpty(); line = lines.readLine()) {
                block.add(line);
            }
            return block;
        }

        /** The next change, whose id is its index. */
        JsonNode change() throws IOException {
            List<String> block = block();
            while (block.size() < 2) block = block();
            JsonNode change = HttpGroup.JSON.readTree(block.get(1).substring("data: ".length()));
            assertThat(block.get(0)).isEqualTo("id: " + change.path("index"));
            return change;
        }

        @Override
        public void close() throws IOException {
            lines.close();
        }
    }

    /** The value of {@code ringfence.http.watches} in this test. */
    private static final int WATCHES = 20;

    @Test
    void onlyTheWatchOverTheLimitIsRejected() throws Exception {
        List<Stream> watches = new ArrayList<>();
        try {
            // Watches of other tests count until the node notices that they are closed.
            for (int i = 0; i < WATCHES; i++) {
                group.eventually(
                        () -> assertThat(group.get("/v1/watch?from=x").status()).isEqualTo(400));
                watches.add(new Stream("/v1/watch"));
            }
            Answer refused = group.get("/v1/watch");
            assertThat(refused.status()).isEqualTo(503);
            assertThat(refused.header("Connection")).isEqualTo("close");
            assertThat(refused.json().path("detail").asText()).contains("20 watches");
            assertThat(group.get("/health/alive").status()).isEqualTo(200);
            assertThat(put("beside", "them")).isPositive();
        } finally {
            for (Stream watch : watches) watch.close();
        }
        group.eventually(() -> assertThat(group.get("/v1/watch?from=x").status()).isEqualTo(400));
    }

    private static long put(String key, String value) {
        return group.put("/v1/registry/" + key, value).json().path("index").asLong();
    }

    @Test
    @DisplayName("C7 a watch from an index delivers each change of its keys, once and in order")
    void eachChangeIsDelivered() throws Exception {
        long first = put("w/a", "1");
        put("other", "1");
        long second = put("w/b", "é");
        try (Stream watch = new Stream("/v1/watch?prefix=w/&from=" + first)) {
            JsonNode change = watch.change();
            assertThat(change.path("index").asLong()).isEqualTo(first);
            assertThat(change.path("version").asLong()).isEqualTo(first);
            assertThat(change.path("change").asText()).isEqualTo("put");
            assertThat(change.path("key").asText()).isEqualTo("w/a");
            assertThat(watch.change().path("value").asText()).isEqualTo("é");
            long third = group.delete("/v1/registry/w/a").json().path("index").asLong();
            JsonNode deleted = watch.change();
            assertThat(deleted.path("index").asLong()).isEqualTo(third);
            assertThat(deleted.path("change").asText()).isEqualTo("delete");
            assertThat(deleted.has("value")).isFalse();
        }
        String[] after = {"Last-Event-ID", Long.toString(second)};
        try (Stream watch = new Stream("/v1/watch?prefix=w/&from=" + first, after)) {
            assertThat(watch.change().path("change").asText()).isEqualTo("delete");
        }
    }

    private static JsonNode lease(String method, String name, String body) {
        Answer answer =
                group.send(
                        group.request("/v1/leases/" + name)
                                .method(method, BodyPublishers.ofString(body)));
        assertThat(answer.status()).as(answer.toString()).isEqualTo(200);
        return answer.json().path("token");
    }

    @Test
    @DisplayName("C7 keys that expire with their lease are one event, with a line for each")
    void keysThatExpireTogetherAreOneEvent() throws Exception {
        JsonNode token = lease("POST", "e", "{\"holder\":\"h\",\"ttlMillis\":60000}");
        String id = token.path("epoch").asText() + "/" + token.path("index").asText();
        String underLease = "?lease=e&token=" + id;
        for (String key : List.of("e/b", "elsewhere", "e/a")) put(key + underLease, "x");
        long last = put("e/plain", "x");
        String[] after = {"Last-Event-ID", Long.toString(last)};
        lease("PUT", "e", "{\"ttlMillis\":50,\"token\":" + token + "}");
        for (int times = 1; times <= 2; times++) {
            try (Stream watch = new Stream("/v1/watch?prefix=e/", after)) {
                List<String> event = watch.block();
                while (event.size() < 2) event = watch.block();
                String index = event.get(0).substring("id: ".length());
                assertThat(Long.parseLong(index)).isGreaterThan(last);
                assertThat(event).hasSize(3);
                assertThat(event.get(1)).startsWith("data: {\"change\":\"delete\",\"key\":\"e/a\"");
                assertThat(event.get(2)).startsWith("data: {\"change\":\"delete\",\"key\":\"e/b\"");
                assertThat(event.subList(1, 3))
                        .allMatch(d -> d.endsWith("\"index\":" + index + "}"));
            }
        }
    }

    @Test
    @DisplayName("C7 a watch that starts after a listing's index has no gap and no duplicate")
    void aListingSaysFromWhereToWatch() throws Exception {
        put("l/a", "1");
        JsonNode listing = group.get("/v1/registry?prefix=l/").json();
        assertThat(listing.path("items")).hasSize(1);
        long next = listing.path("index").asLong() + 1;
        long second = put("l/b", "2");
        try (Stream watch = new Stream("/v1/watch?prefix=l/&from=" + next)) {
            assertThat(watch.change().path("index").asLong()).isEqualTo(second);
        }
    }

    @Test
    void aWatchFromNowStartsWithItsPosition() throws Exception {
        long before = put("n/a", "1");
        try (Stream watch = new Stream("/v1/watch?prefix=n/")) {
            String position = watch.block().get(0);
            assertThat(position).startsWith("id: ");
            assertThat(Long.parseLong(position.substring(4))).isGreaterThanOrEqualTo(before);
            long after = put("n/b", "2");
            assertThat(watch.change().path("index").asLong()).isEqualTo(after);
        }
    }

    @Test
    void anIdleWatchGetsKeepAlivesAndTheLogPosition() throws Exception {
        try (Stream watch = new Stream("/v1/watch?prefix=idle/")) {
            assertThat(watch.block()).hasSize(1);
            assertThat(watch.block()).containsExactly(": alive");
            long first = put("busy", "1");
            for (int i = 0; i < 100; i++) put("busy", "1");
            List<String> block = watch.block();
            while (block.equals(List.of(": alive"))) block = watch.block();
            assertThat(block).hasSize(1).first().asString().startsWith("id: ");
            assertThat(Long.parseLong(block.get(0).substring(4))).isGreaterThan(first);
        }
    }

    @Test
    @DisplayName("C7 a compacted index is 410, with the first index that is still available")
    void aCompactedIndexIsGone() {
        for (int i = 0; i < 60; i++) put("gone/" + i, "x".repeat(1_000));
        Answer answer = group.get("/v1/watch?from=1");
        assertThat(answer.status()).as(answer.toString()).isEqualTo(410);
        assertThat(answer.header("Content-Type")).isEqualTo("application/problem+json");
        assertThat(answer.json().path("changesFrom").asLong()).isGreaterThan(1);
        assertThat(answer.json().path("detail").asText()).contains("list again");
    }

    @ParameterizedTest
    @ValueSource(strings = {"from=x", "from=-1", "from="})
    void anInvalidIndexIsRejected(String query) {
        assertThat(group.get("/v1/watch?" + query).status()).isEqualTo(400);
    }

    @Test
    void aNodeThatLeavesEndsItsWatches() throws Exception {
        try (HttpGroup leaving = HttpGroup.serving()) {
            assertThat(leaving.put("/v1/registry/ready?timeout=30s", "x").status()).isEqualTo(200);
            HttpResponse<InputStream> watch =
                    HttpClient.newHttpClient()
                            .send(
                                    leaving.request("/v1/watch?from=1").GET().build(),
                                    BodyHandlers.ofInputStream());
            leaving.leave();
            String all = new String(watch.body().readAllBytes(), StandardCharsets.UTF_8);
            assertThat(all).contains("event: end").endsWith("\n\n").contains("leaves the cluster");
        }
    }
}
