package io.ringfence.internal.replica.table;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RefillPaceTest {
    private static final long PAGE = 1_000;

    @ParameterizedTest(name = "{0} partitions, whose writes each wait {1}: a rest of {2}")
    @CsvSource({
        "1, 0, 0",
        "1, 900, 0",
        "1, 1500, 500",
        "1, 64000, 2000",
        "4, 0, 0",
        "4, 10, 3000",
        "4, 500, 7000",
        "4, 64000, 11000"
    })
    void aRefillRestsAsWritesQueueUp(int partitions, long waited, long rest) {
        RefillPace pace = new RefillPace(partitions, 5 * PAGE, 77);

        assertThat(pace.afterPage(PAGE, 6 * PAGE, 77 + waited)).isEqualTo(rest);
        assertThat(pace.afterPage(PAGE, 7 * PAGE, 77 + waited)).as("without writes").isZero();
    }

    @ParameterizedTest(name = "a batch of 100 entries, while {0} arrive: a rest of {1}")
    @CsvSource({"1, 2000", "20, 1500", "50, 0", "500, 0"})
    void aBacklogRestsOnlyWhileItShrinks(long arrived, long rest) {
        RefillPace pace = new RefillPace(1, 5 * PAGE, 0);

        assertThat(pace.afterBatch(PAGE, 6 * PAGE, 64_000, 100, arrived)).isEqualTo(rest);
    }
}
