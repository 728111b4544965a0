package io.ringfence.internal.replica.entity;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.LongSummaryStatistics;
import org.junit.jupiter.api.Test;

class ImportPaceTest {
    private static final long MILLI = 1_000_000;

    private final ImportPace pace = new ImportPace(2, 0);
    private final long[] indexes = {500, 9_000};
    private long nowNanos;

    /** A command each millisecond. Another writer follows every so many. */
    private void run(int millis, int otherEvery) {
        for (int i = 1; i <= millis; i++) {
            nowNanos += MILLI;
            indexes[i % 2] += i % otherEvery == 0 ? 2 : 1;
            pace.onEntry(i % 2, indexes[i % 2], nowNanos);
        }
    }

    @Test
    void itYieldsAtFirstAndWhileOthersWrite() {
        assertThat(pace.yields(nowNanos)).isTrue();
        run(1_000, 400);
        assertThat(pace.yields(nowNanos)).isFalse();
        run(750, 20);
        assertThat(pace.yields(nowNanos)).isTrue();
        run(3_000, Integer.MAX_VALUE);
        assertThat(pace.yields(nowNanos)).isFalse();
    }

    /** Several threads deliver the outcomes. */
    @Test
    void outcomesThatOvertakeEachOtherAreNoOtherWrites() {
        for (int batch = 0; batch < 20; batch++) {
            pace.onEntry(0, ++indexes[0], nowNanos);
            for (int i = 100; i > 0; i--) {
                nowNanos += MILLI;
                pace.onEntry(0, indexes[0] + i, nowNanos);
            }
            indexes[0] += 100;
        }
        assertThat(pace.yields(nowNanos)).isFalse();
    }

    @Test
    void aRoundTakesAboutTwiceAsLongAsOneCommand() {
        for (long commandNanos : List.of(MILLI / 20, MILLI / 4)) {
            LongSummaryStatistics rounds = new LongSummaryStatistics();
            for (int i = 0; i < 200; i++) {
                long tookNanos = 4 * MILLI + pace.round() * commandNanos;
                long restNanos = pace.afterRound(tookNanos);
                if (i > 100 && restNanos > 0) rounds.accept(tookNanos);
            }
            assertThat(rounds.getMin()).isGreaterThan(6 * MILLI);
            assertThat(rounds.getMax()).isLessThan(10 * MILLI);
        }
    }
}
