package io.ringfence.internal.replica.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.internal.message.HeapLevel;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DiskMeasureTest {
    private static final long MIB = 1 << 20;

    private final DiskMeasure measure = new DiskMeasure();
    private long nowMillis;

    /** A second later, two replicas of entities have 500 MiB each. */
    private DiskMeasure.Room room(long spareMebibytes, long writingMebibytes) {
        DiskUse use = new DiskUse(500 * MIB, 2, 0, MIB, writingMebibytes * MIB / 2);
        nowMillis += 1_000;
        measure.report("a", use, nowMillis);
        measure.report("b", use, nowMillis);
        return measure.measured(spareMebibytes * MIB, nowMillis);
    }

    private HeapLevel level(long spareMebibytes) {
        return room(spareMebibytes, 0).level();
    }

    @Test
    void aNodeWarnsBeforeItIsFullAndNeedsMoreToRecover() {
        assertThat(level(5_000)).isEqualTo(HeapLevel.ROOM);
        assertThat(level(3_500)).isEqualTo(HeapLevel.WARNING);
        assertThat(level(3_499)).isEqualTo(HeapLevel.FULL);
        assertThat(level(3_600)).isEqualTo(HeapLevel.FULL);
        assertThat(level(3_700)).isEqualTo(HeapLevel.WARNING);
    }

    @ParameterizedTest
    @ValueSource(longs = {3_400, 3_600, 5_100})
    void aSnapshotAndTheRemovalOfTheOldOneChangeNoLevel(long spare) {
        DiskMeasure.Room before = room(spare, 0);
        for (int used = 100; used <= 2_000; used += 100) {
            assertThat(room(spare - used, used).level()).isEqualTo(before.level());
        }
        for (int used = 1_000; used >= 0; used -= 100) {
            assertThat(level(spare - used)).isEqualTo(before.level());
        }
    }

    @Test
    void aNodeBecomesFullWhileSnapshotsFollowEachOther() {
        assertThat(level(4_000)).isEqualTo(HeapLevel.WARNING);
        assertThat(room(1_400, 2_000).level()).isEqualTo(HeapLevel.FULL);
        assertThat(room(3_400, 2_000).level()).isEqualTo(HeapLevel.FULL);
    }

    @Test
    void aPreviousSnapshotThatIsKeptChangesNoLevel() {
        measure.report("a", new DiskUse(1_000 * MIB, 1, 0, 0, 0), 0);
        long slackBytes = measure.measured(2_600 * MIB, 0).slackBytes();

        measure.report("a", new DiskUse(1_000 * MIB, 1, 1_000 * MIB, 0, 0), 1);

        assertThat(measure.measured(1_600 * MIB, 1).slackBytes())
                .isEqualTo(slackBytes)
                .isPositive();
    }

    @ParameterizedTest
    @ValueSource(longs = {3_500, 5_000, 50_000})
    void theNextSnapshotsFitEvenIfFullLogsHoldOnlyNewData(long spare) {
        long logsBytes = 2 * room(spare, 0).logBytes();

        long statesBytes = 1_000 * MIB + logsBytes;
        assertThat(3 * logsBytes + 3 * statesBytes).isBetween(spare * MIB * 4 / 5, spare * MIB);
    }

    @Test
    void theLogsOfAFullNodeMayStillHoldNewData() {
        DiskMeasure.Room full = room(3_490, 0);
        long logsBytes = 2 * full.logBytes();

        assertThat(full.level()).isEqualTo(HeapLevel.FULL);
        assertThat(3 * logsBytes + 3 * (1_000 * MIB + logsBytes)).isLessThan(3_490 * MIB);
    }

    @Test
    void deletesMayUseWhatIsLeftButNoEntryTakesTheRoomOfTheWal() {
        assertThat(room(100, 0).logBytes()).isEqualTo(50 * MIB);
        assertThat(room(0, 0).logBytes()).isZero();
    }

    @Test
    void replicasThatHaveStoppedNeedNoRoom() {
        assertThat(level(200)).isEqualTo(HeapLevel.CRITICAL);
        assertThat(measure.measured(200 * MIB, 100_000).level()).isEqualTo(HeapLevel.ROOM);
    }
}
