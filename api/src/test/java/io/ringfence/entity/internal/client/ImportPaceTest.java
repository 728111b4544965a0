package io.ringfence.entity.internal.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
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
            pace.onEntry(i % 2, indexes[i % 2], 1, nowNanos);
        }
    }

    @Test
    void itYieldsRightAfterItsFirstWindowIfOthersWrite() {
        run(100, 2);
        assertThat(pace.yields(nowNanos)).isFalse();
        pace.onEntry(0, ++indexes[0], ImportPace.WINDOW_ALONE, nowNanos);
        assertThat(pace.yields(nowNanos)).isTrue();
    }

    @Test
    void itYieldsOnlyWhileOthersWrite() {
        pace.onEntry(0, indexes[0], ImportPace.WINDOW_ALONE, nowNanos);
        assertThat(pace.yields(nowNanos)).isFalse();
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
            pace.onEntry(0, ++indexes[0], 1, nowNanos);
            for (int i = 100; i > 0; i--) {
                nowNanos += MILLI;
                pace.onEntry(0, indexes[0] + i, 1, nowNanos);
            }
            indexes[0] += 100;
        }
        assertThat(pace.yields(nowNanos)).isFalse();
    }

    /** Runs a round, in which each unit of its size takes that long. Returns its duration. */
    private long round(long commitNanos, long unitNanos) {
        int size = pace.round();
        long tookNanos = commitNanos + size * unitNanos;
        assertThat(pace.afterRound(size, tookNanos)).as("the rest without others").isZero();
        return tookNanos;
    }

    @Test
    void aRoundDelaysAWriteByFiveMillisecondsOrHalfACommit() {
        for (long commitNanos : List.of(MILLI, 40 * MILLI, 4 * MILLI)) {
            for (long unitNanos : List.of(MILLI / 20, MILLI / 4)) {
                for (int i = 0; i < 1_000; i++) round(commitNanos, unitNanos);
                long longest = 0;
                for (int i = 0; i < 16; i++) {
                    longest = Math.max(longest, round(commitNanos, unitNanos));
                }
                long delayNanos = Math.max(5 * MILLI, commitNanos / 2);
                assertThat(longest - commitNanos).isBetween(delayNanos - MILLI, delayNanos + MILLI);
            }
        }
    }

    @Test
    void aRoundIsBoundedAndOnePauseShortensItLittle() {
        for (int i = 0; i < 50; i++) round(MILLI, 1);
        int most = ImportPace.WINDOW_ALONE;
        assertThat(pace.round()).isBetween(most - 1, most);
        round(1_000 * MILLI, 1);
        assertThat(pace.round()).isBetween(most / 2, most - 100);
    }

    @Test
    void theRestGrowsWithTheOtherWritesUpToHalfOfTheTime() {
        run(2, Integer.MAX_VALUE);
        run(100, 20);
        assertThat(pace.afterRound(100, 20 * MILLI)).isEqualTo(MILLI);
        run(500, 1);
        assertThat(pace.afterRound(100, 20 * MILLI)).isEqualTo(20 * MILLI);
    }
}
