package io.ringfence.internal.replica.core;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SnapshotStaggerTest {
    @ParameterizedTest
    @CsvSource({
        "1, 60000, 600",
        "8, 20000, 15000",
        "8, 60000, 17500",
        "8, 400, 600",
        "64, 3600000, 30000"
    })
    void theGroupsOfANodeShareTheTimeBetweenTheirSnapshots(
            int groups, long everyMillis, long spanMillis) {
        SnapshotStagger stagger = new SnapshotStagger(0);

        assertThat(stagger.next(everyMillis, groups, 0)).isZero();
        assertThat(stagger.next(2 * everyMillis, groups, -1)).hasMillis(spanMillis - 1);
    }
}
