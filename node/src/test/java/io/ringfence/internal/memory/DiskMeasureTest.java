package io.ringfence.internal.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.message.HeapLevel;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DiskMeasureTest {
    private static final long MIB = 1 << 20;

    private final DiskMeasure measure = new DiskMeasure();
    private long nowMillis;

    /** A second later, two replicas have 500 MiB each. */
    private HeapLevel level(long freeMebibytes, boolean busy) {
        nowMillis += 1_000;
        measure.report(Path.of("a"), 500 * MIB, busy, nowMillis);
        measure.report(Path.of("b"), 500 * MIB, busy, nowMillis);
        return measure.measured(freeMebibytes * MIB, nowMillis);
    }

    @Test
    void aNodeWarnsBeforeItIsFullAndNeedsATenthMoreToRecover() {
        assertThat(level(5_000, false)).isEqualTo(HeapLevel.ROOM);
        assertThat(level(3_000, false)).isEqualTo(HeapLevel.WARNING);
        assertThat(level(2_999, false)).isEqualTo(HeapLevel.FULL);
        assertThat(level(3_200, false)).isEqualTo(HeapLevel.FULL);
        assertThat(level(3_400, false)).isEqualTo(HeapLevel.WARNING);
    }

    @ParameterizedTest
    @ValueSource(longs = {2_900, 3_100, 5_100})
    void aSnapshotAndTheRemovalOfTheOldOneChangeNoLevel(long free) {
        HeapLevel before = level(free, false);
        for (int used = 0; used <= 2_000; used += 100) {
            assertThat(level(free - used, true)).isEqualTo(before);
        }
        for (int used = 2_000; used >= 0; used -= 100) {
            assertThat(level(free - used, false)).isEqualTo(before);
        }
    }

    @Test
    void aNodeBecomesFullWhileSnapshotsFollowEachOther() {
        assertThat(level(900, true)).isEqualTo(HeapLevel.FULL);
        assertThat(level(2_900, true)).isEqualTo(HeapLevel.FULL);
    }

    @Test
    void replicasThatHaveStoppedNeedNoRoom() {
        assertThat(level(100, false)).isEqualTo(HeapLevel.CRITICAL);
        assertThat(measure.measured(100 * MIB, 100_000)).isEqualTo(HeapLevel.ROOM);
    }
}
