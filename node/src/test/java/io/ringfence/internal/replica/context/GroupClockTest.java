package io.ringfence.internal.replica.context;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.internal.message.Local;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class GroupClockTest {
    /** Fixed at 5 ms of monotonic time, and one second of Unix time. */
    private record Still() implements GroupClock {
        @Override
        public Local.Tick tick() {
            return new Local.Tick(5, 1_000, 42);
        }

        @Override
        public long nowMillis() {
            return 5;
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {250, -250, 3_600_000})
    void anOffsetShiftsOnlyTheWallClock(long millis) {
        GroupClock off = new Still().withWallAhead(Duration.ofMillis(millis));
        assertThat(off.tick()).isEqualTo(new Local.Tick(5, 1_000 + millis, 42));
        assertThat(off.nowMillis()).isEqualTo(5);
    }

    @Test
    void aZeroOffsetChangesNothing() {
        GroupClock right = new Still();
        assertThat(right.withWallAhead(Duration.ZERO)).isSameAs(right);
    }
}
