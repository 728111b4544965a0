package io.ringfence.internal.replica.memory;

import static io.ringfence.protocol.internal.message.HeapLevel.CRITICAL;
import static io.ringfence.protocol.internal.message.HeapLevel.FULL;
import static io.ringfence.protocol.internal.message.HeapLevel.GIVING_BACK;
import static io.ringfence.protocol.internal.message.HeapLevel.ROOM;
import static io.ringfence.protocol.internal.message.HeapLevel.WARNING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import io.ringfence.RingfenceConfig;
import io.ringfence.internal.replica.config.Settings;
import io.ringfence.protocol.internal.message.HeapLevel;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A heap of 100 MB, so that a megabyte is a percent. */
class HeapMeasureTest {
    private static final long MB = 1_000_000;
    private static final long PAUSE_MILLIS = 100;

    private HeapMeasure measure = new HeapMeasure(marks("70%", 100));
    private long now;

    private static HeapMarks marks(String setting, long megabytes) {
        Config config =
                RingfenceConfig.load(
                        ConfigFactory.parseMap(
                                Map.of("ringfence.replica", "r1", "ringfence.heap.full", setting)));
        return HeapMarks.ofPercent(Settings.of(config).heapFullPercent(), megabytes * MB);
    }

    private HeapLevel level() {
        return measure.reading().level();
    }

    private boolean isDue() {
        return measure.dueAtMillis() <= now;
    }

    private HeapLevel requested(long megabytes, boolean complete) {
        now += PAUSE_MILLIS;
        measure.requested(level(), new Heap.Collected(megabytes * MB, complete), PAUSE_MILLIS, now);
        return level();
    }

    private HeapLevel live(int megabytes) {
        return requested(megabytes, true);
    }

    @Test
    void aLevelBeginsAboveItsMarkAndEndsFivePercentBelow() {
        assertThat(IntStream.of(50, 51, 60, 61, 70, 71, 80, 81).mapToObj(this::live))
                .containsExactly(
                        ROOM, WARNING, WARNING, GIVING_BACK, GIVING_BACK, FULL, FULL, CRITICAL);
        assertThat(IntStream.of(76, 75, 66, 65, 56, 55, 46, 45).mapToObj(this::live))
                .containsExactly(
                        CRITICAL, FULL, FULL, GIVING_BACK, GIVING_BACK, WARNING, WARNING, ROOM);
    }

    @Test
    void aNodeWithRoomMeasuresAgainOnlyWhileAMoveWaitsForItsFigure() {
        live(30);
        measure.accepted(4 * MB, now);
        assertThat(measure.unmeasuredBytes()).isEqualTo(8 * MB);
        now += 200_000;
        assertThat(isDue()).isFalse();

        measure.watch(true);
        assertThat(isDue()).isTrue();
        live(30);
        assertThat(isDue()).isFalse();
    }

    @Test
    void theSettingMovesAllMarksAndKeepsThemWithinTheHeap() {
        assertThat(marks("35 %", 100).bytes(WARNING)).isEqualTo(25 * MB);
        assertThat(marks("35%", 100).bytes(CRITICAL)).isEqualTo(40 * MB);
        assertThat(marks("90%", 100).urgentBytes(FULL)).isBetween(91 * MB, 95 * MB);
        for (String invalid : new String[] {"70", "0.7", "9%", "91%", "100%", "on", ""}) {
            assertThatThrownBy(() -> marks(invalid, 100))
                    .isInstanceOf(ConfigException.BadValue.class)
                    .hasMessageContaining("ringfence.heap.full")
                    .hasMessageContaining("such as 70%");
        }
    }

    @Test
    void whatATaskMayTakeForAMomentMakesNoNodeFull() {
        assertThat(marks("70%", 120).spareBytes(40 * MB)).isEqualTo(32 * MB);
        assertThat(marks("70%", 120).spareBytes(72 * MB)).isEqualTo(10 * MB);
        assertThat(marks("70%", 120).spareBytes(115 * MB)).isEqualTo(5 * MB);
        assertThat(marks("off", 120).spareBytes(40 * MB)).isEqualTo(80 * MB);
    }

    @Test
    void withTheMarksOffNothingIsRequested() {
        measure = new HeapMeasure(marks("off", 100));
        measure.collectedPartly(99 * MB, now);
        measure.requireIfSuspected();
        assertThat(measure.dueAtMillis()).isEqualTo(HeapMeasure.NEVER);
        assertThat(level()).isEqualTo(ROOM);
        assertThat(measure.reading().fullBytes()).isZero();
    }

    @Test
    void aNodeWithRoomRequestsNothingUntilItsWritesCouldPassAMark() {
        measure.collectedPartly(30 * MB, now);
        assertThat(measure.slackBytes()).isEqualTo(10 * MB);
        measure.accepted(10 * MB, now);
        measure.requireIfSuspected();
        assertThat(measure.dueAtMillis()).isEqualTo(HeapMeasure.NEVER);
        measure.accepted(1, now);
        assertThat(isDue()).isTrue();
    }

    @Test
    void garbageRaisesNoLevel() {
        measure.collectedPartly(95 * MB, now);
        assertThat(level()).isEqualTo(ROOM);
        assertThat(isDue()).isTrue();
        assertThat(live(30)).isEqualTo(ROOM);
        assertThat(measure.dueAtMillis()).isEqualTo(HeapMeasure.NEVER);
    }

    @Test
    void falseAlarmsTakeOnePercentOfTheTimeUnlessTheyAreUrgent() {
        int collections = 0;
        for (; now < 1_000_000; now += 10) {
            measure.collectedPartly(75 * MB, now);
            if (!isDue()) continue;
            live(40);
            collections++;
        }
        assertThat(collections).isBetween(100, 104);
        live(40);
        measure.collectedPartly(80 * MB, now);
        assertThat(isDue()).isFalse();
        measure.accepted(1, now);
        assertThat(isDue()).isTrue();
    }

    @Test
    void aLargeHeapGivesItsCollectorTimeBeforeALongPauseForAWarning() {
        measure = new HeapMeasure(marks("70%", 8_000));
        measure.collectedPartly(4_400 * MB, now);
        assertThat(measure.dueAtMillis()).isBetween(300_000L, 500_000L);
        measure.collectedPartly(2_000 * MB, now);
        assertThat(measure.dueAtMillis()).isEqualTo(HeapMeasure.NEVER);
        measure.collectedPartly(5_700 * MB, now);
        assertThat(isDue()).isTrue();
    }

    @Test
    void aFullNodeMeasuresAgainSoonAfterAChangeAndRarelyWithout() {
        live(72);
        assertThat(measure.dueAtMillis()).isEqualTo(now + 60_000);
        assertThat(measure.slackBytes()).isZero();
        measure.accepted(0, now);
        assertThat(measure.dueAtMillis()).isEqualTo(now + 2_000);
        now += 2_000;
        live(72);
        assertThat(measure.dueAtMillis()).isEqualTo(now + 10_000);
        now += 10_000;
        live(72);
        assertThat(measure.dueAtMillis()).isEqualTo(now + 60_000);
    }

    @Test
    void anOrdinaryCollectionThatLeavesLessEndsALevel() {
        live(72);
        measure.collectedPartly(64 * MB, now);
        assertThat(level()).isEqualTo(GIVING_BACK);
    }

    @Test
    void aNewLeaderMeasuresWhateverItCosts() {
        for (int i = 0; i < 10; i++) live(40);
        measure.collectedPartly(75 * MB, now);
        assertThat(isDue()).isFalse();
        measure.requireIfSuspected();
        assertThat(isDue()).isTrue();
        assertThat(measure.reading().measuring()).isTrue();
        assertThat(live(74)).isEqualTo(FULL);
        assertThat(measure.reading().measuring()).isFalse();
    }

    @Test
    void aSkippedRequestIsRepeatedWhileTheLeaderWaits() {
        measure.collectedPartly(90 * MB, now);
        measure.requireIfSuspected();
        assertThat(measure.skipped(now)).isTrue();
        assertThat(level()).isEqualTo(ROOM);
        assertThat(measure.reading().measuring()).isTrue();
        assertThat(measure.dueAtMillis()).isEqualTo(now + 10);

        assertThat(live(30)).isEqualTo(ROOM);
        assertThat(measure.dueAtMillis()).isEqualTo(HeapMeasure.NEVER);
    }

    @Test
    void requestsCountAsIgnoredOnceTheyWereSkippedForTenSeconds() {
        for (int round = 0; round < 2; round++) {
            measure.collectedPartly(55 * MB, now);
            long begun = now;
            for (int i = 0; i < 100 && measure.skipped(now); i++) now = measure.dueAtMillis();
            assertThat(now - begun).isEqualTo(10_230);
            live(30);
        }
    }

    @Test
    void ifTheJvmIgnoresTheRequestTheSuspicionCountsWithAnAllowanceForGarbage() {
        assertThat(requested(75, false)).isEqualTo(GIVING_BACK);
        measure.collectedPartly(81 * MB, now);
        assertThat(level()).isEqualTo(FULL);
        measure.requireIfSuspected();
        assertThat(isDue()).isFalse();
        measure.collectedPartly(74 * MB, now);
        assertThat(level()).isEqualTo(GIVING_BACK);

        // The JVM's own full collection needs no allowance.
        measure.collectedFully(71 * MB, now);
        measure.collectedPartly(72 * MB, now);
        assertThat(level()).isEqualTo(FULL);
    }

    @Test
    void aLevelThatOnlyTheLoansOfLogsCauseIsPassingUnlessTheNodeIsFull() {
        measure.borrowed(25 * MB);
        assertThat(requested(55, true)).isEqualTo(HeapLevel.WARNING);
        assertThat(measure.isPassing()).isTrue();

        // The snapshot has ended, and what it has freed is still garbage.
        measure.borrowed(0);
        measure.collectedPartly(54 * MB, now);
        assertThat(measure.isPassing()).isTrue();

        requested(52, true);
        assertThat(measure.isPassing()).isFalse();

        measure.borrowed(25 * MB);
        assertThat(requested(71, true)).isEqualTo(HeapLevel.FULL);
        assertThat(measure.isPassing()).isFalse();
    }
}
