package io.ringfence.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.http.HttpGroup.Answer;
import java.net.http.HttpRequest.BodyPublishers;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class TimestampHttpTest {
    /** Takes timestamps, asserts that they exceed {@code last}, and returns the greatest. */
    private static long take(HttpGroup group, int count, long last, String... headers) {
        var request = group.request("/v1/timestamps?timeout=30s&count=" + count);
        if (headers.length > 0) request.headers(headers);
        Answer answer = group.send(request.POST(BodyPublishers.noBody()));
        assertThat(answer.status()).as(answer.toString()).isEqualTo(200);
        JsonNode taken = answer.json();
        assertThat(taken.path("count").asInt()).isEqualTo(count);
        assertThat(taken.path("first").asLong()).isGreaterThan(last);
        return taken.path("first").asLong() + count - 1;
    }

    private static long committed(HttpGroup group) {
        return group.get("/v1/status").json().path("commitIndex").asLong();
    }

    @Test
    @DisplayName(
            "C8 timestamps increase whether they come from the log or from the leader's memory")
    void timestampsIncreaseWithAndWithoutASession() {
        try (HttpGroup group = HttpGroup.serving()) {
            long last = take(group, 1, 0);
            // The leader writes an entry only occasionally, not one per timestamp.
            boolean given = false;
            for (int i = 0; i < 50 && !given; i++) {
                long before = committed(group);
                last = take(group, 1, last);
                given = committed(group) == before;
            }
            assertThat(given).as("a timestamp was given without a write").isTrue();
            var open = group.request("/v1/sessions").POST(BodyPublishers.noBody());
            String session = group.send(open).json().path("id").asText();
            for (int i = 1; i <= 10; i++) {
                String sequence = Integer.toString(i);
                last =
                        take(
                                group,
                                i,
                                last,
                                "Ringfence-Session",
                                session,
                                "Ringfence-Sequence",
                                sequence);
                last = take(group, i, last);
            }
        }
    }
}
