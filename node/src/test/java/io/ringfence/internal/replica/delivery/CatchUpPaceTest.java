package io.ringfence.internal.replica.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CatchUpPaceTest {
    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    only its acknowledgement | 8  | 1   | 0    | 0
                    one other entry          | 8  | 2   | 0    | 5
                    beside writes            | 8  | 20  | 20   | 32
                    a slow handler           | 50 | 20  | 20   | 0
                    a backlog that grows     | 8  | 100 | 1001 | 0
                    """)
    void aFastHandlerRestsBesideWrites(
            String name, long tookMillis, long entries, long records, long restMillis) {
        long restNanos =
                new CatchUpPace().afterBatch(4_000, tookMillis * 1_000_000, entries, records, 1);

        assertThat(restNanos).as(name).isEqualTo(restMillis * 1_000_000);
    }
}
