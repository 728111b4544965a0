package io.ringfence.internal.replica.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.internal.message.HeapLevel;
import io.ringfence.protocol.internal.message.HeapReading;
import org.junit.jupiter.api.Test;

/** In a heap of 1,000 MiB, whose logs have a share of 100 MiB. */
class LogBudgetTest {
    private static final long MIB = 1 << 20;

    private int groups = 1;
    private final LogBudget budget =
            new LogBudget(new MemoryBudget(200 * MIB, () -> groups), false);
    private Heap.Collected complete = new Heap.Collected(0, false);

    /** The limit in MiB, after a collection has left that much. */
    private long limit(long logMebibytes, HeapLevel level, long leftMebibytes, boolean whole) {
        Heap.Collected last = new Heap.Collected(leftMebibytes * MIB, whole);
        if (whole) complete = last;
        HeapReading reading = new HeapReading(level, 0, 1_000 * MIB, 700 * MIB);
        budget.update(logMebibytes * MIB, reading, last, complete);
        return budget.limitBytes() / MIB;
    }

    @Test
    void aLogHasItsShareLessItsOverheadAndHalfOfThatWhileTheNodeGivesBack() {
        assertThat(limit(0, HeapLevel.WARNING, 550, true)).isEqualTo(80);
        assertThat(limit(0, HeapLevel.GIVING_BACK, 650, true)).isEqualTo(40);
        groups = 4;
        assertThat(limit(0, HeapLevel.WARNING, 550, true)).isEqualTo(20);
    }

    @Test
    void theGroupsDivideTheRoomBelowTheWarningMark() {
        assertThat(limit(50, HeapLevel.ROOM, 150, true)).isEqualTo(400);
        groups = 4;
        assertThat(limit(0, HeapLevel.ROOM, 100, true)).isEqualTo(100);
    }

    @Test
    void aLogOfLargeEntitiesAndItsChangesStayBelowTheWarningMark() {
        LogBudget entities = new LogBudget(new MemoryBudget(200 * MIB, () -> 1), true);
        Heap.Collected last = new Heap.Collected(100 * MIB, true);
        entities.update(0, new HeapReading(HeapLevel.ROOM, 0, 1_000 * MIB, 700 * MIB), last, last);
        assertThat(last.leftBytes() + withChanges(entities.limitBytes()))
                .isBetween(440 * MIB, 450 * MIB);
    }

    @Test
    void aLogOfEntitiesAndItsChangesStayWithinTheShareAndBorrowTheRest() {
        LogBudget entities = new LogBudget(new MemoryBudget(200 * MIB, () -> 1), true);
        Heap.Collected last = new Heap.Collected(550 * MIB, true);
        HeapReading reading = new HeapReading(HeapLevel.WARNING, 0, 1_000 * MIB, 700 * MIB);
        entities.update(0, reading, last, last);
        assertThat(withChanges(entities.limitBytes())).isBetween(99 * MIB, 100 * MIB);
        assertThat(entities.borrowedBytes()).isZero();

        entities.update(entities.limitBytes() + 40 * MIB, reading, last, last);
        assertThat(entities.borrowedBytes()).isEqualTo(withChanges(40 * MIB));
    }

    private static long withChanges(long logBytes) {
        return logBytes * LogBudget.HEAP_PERCENT / 100 + logBytes;
    }

    @Test
    void aLogBorrowsNothingIfTheBudgetWasLowered() {
        LogBudget lowered = new LogBudget(new MemoryBudget(100 * MIB, () -> 1), false);
        Heap.Collected last = new Heap.Collected(100 * MIB, true);
        lowered.update(0, new HeapReading(HeapLevel.ROOM, 0, 1_000 * MIB, 700 * MIB), last, last);
        assertThat(lowered.limitBytes()).isEqualTo(40 * MIB);
    }

    @Test
    void garbageTakesNoRoomAwayButACompleteCollectionDoes() {
        limit(0, HeapLevel.ROOM, 100, true);
        assertThat(limit(0, HeapLevel.ROOM, 490, false)).isEqualTo(400);
        assertThat(limit(0, HeapLevel.ROOM, 300, true)).isEqualTo(200);
        assertThat(limit(0, HeapLevel.ROOM, 800, false)).isEqualTo(80);
    }

    @Test
    void aLimitFallsOnlyAsTheLogIsCompactedAndDoesNotFollowItUpwards() {
        limit(0, HeapLevel.ROOM, 100, true);
        assertThat(limit(200, HeapLevel.WARNING, 520, true)).isEqualTo(240);
        assertThat(budget.targetBytes()).isEqualTo(80 * MIB);
        assertThat(limit(230, HeapLevel.WARNING, 550, true)).isEqualTo(240);
        assertThat(limit(30, HeapLevel.WARNING, 550, true)).isEqualTo(80);
    }

    @Test
    void aReplicaThatStartsWithALargerLogHasALittleRoom() {
        assertThat(limit(200, HeapLevel.WARNING, 520, true)).isEqualTo(210);
    }
}
