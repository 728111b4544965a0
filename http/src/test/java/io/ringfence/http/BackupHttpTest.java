package io.ringfence.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.http.HttpGroup.Answer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code /v1/backup} at a requested index. */
class BackupHttpTest {
    @AutoClose private static final HttpGroup GROUP = HttpGroup.serving();

    @BeforeAll
    static void founded() {
        assertThat(GROUP.put("/v1/registry/k", "v").status()).isEqualTo(200);
    }

    /** A busy group has billions of entries within days. */
    @ParameterizedTest
    @ValueSource(longs = {1_000, 3_000_000_000L, Long.MAX_VALUE})
    void anOlderStateIsNotReturnedForALaterIndex(long index) {
        Answer answer = GROUP.get("/v1/backup?timeout=50ms&index=" + index);
        assertThat(answer.status()).isEqualTo(503);
        assertThat(answer.json().path("detail").asText())
                .isEqualTo(
                        "r1 has not yet written the state at index " + index + ": try again soon");
    }

    @Test
    void anInvalidIndexIsRejected() {
        Answer answer = GROUP.get("/v1/backup?index=-1");
        assertThat(answer.status()).isEqualTo(400);
        assertThat(answer.json().path("detail").asText()).contains("negative");
        assertThat(GROUP.get("/v1/backup?index=x").status()).isEqualTo(400);
    }
}
