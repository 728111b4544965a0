package io.ringfence.persistence.internal.journal;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class DeletionPaceTest {
    private static final long MIB = 1 << 20;

    /** The rows took 8 s to write. */
    private final DeletionPace pace = new DeletionPace(0, 0).next(8_000);

    @Test
    void rowsAreDeletedAsFastAsTheyWereWritten() {
        long now = 8_000;
        for (long left = 16; left > 0; left--) {
            assertThat(pace.stepMillis(now, MIB, left * MIB)).isEqualTo(500);
            now += 500;
        }
    }

    @Test
    void aDeletionThatIsBehindCatchesUp() {
        assertThat(pace.stepMillis(12_000, MIB, 16 * MIB)).isEqualTo(250);
        assertThat(pace.stepMillis(17_000, MIB, 16 * MIB)).isZero();
    }

    @Test
    void anEarlySnapshotDoesNotHurryTheRest() {
        assertThat(pace.next(8_100).endMillis()).isEqualTo(pace.endMillis());
    }

    @Test
    void aQuietGroupTakesAMinuteAtMostAndLessForFewBytes() {
        DeletionPace quiet = pace.next(3_600_000);

        assertThat(quiet.stepMillis(3_600_000, MIB, 60 * MIB)).isEqualTo(1_000);
        assertThat(quiet.stepMillis(3_600_000, 1_024, 2_048)).isEqualTo(2);
    }
}
