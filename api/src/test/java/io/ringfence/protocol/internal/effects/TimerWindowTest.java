package io.ringfence.protocol.internal.effects;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.NavigableSet;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TimerWindowTest {
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 5})
    void hasExactlyTheTimersBeforeItsHorizon(int sizeMax) {
        SplittableRandom random = new SplittableRandom(sizeMax);
        NavigableSet<ScheduledTimer> disk = new TreeSet<>();
        TimerWindow window = TimerWindow.NONE;
        for (int i = 0; i < 3_000; i++) {
            ScheduledTimer timer =
                    new ScheduledTimer(
                            "k" + random.nextInt(3), random.nextInt(6), random.nextInt(3));
            int dice = random.nextInt(16);
            if (dice < 7) {
                disk.remove(timer);
                disk.add(timer);
                window = window.plus(timer, sizeMax);
            } else if (dice < 10) {
                disk.remove(timer);
                window = window.minus(timer);
            } else if (dice < 13 && !disk.isEmpty()) {
                window = window.fired(disk.pollFirst());
            } else if (dice == 13 && !disk.isEmpty()) {
                window = TimerWindow.from(disk.first().atMillis());
            } else {
                window = TimerWindow.NONE;
                for (ScheduledTimer each : disk) window = window.plus(each, sizeMax);
                assertThat(window.timers()).hasSize(Math.min(sizeMax, disk.size()));
            }
            List<ScheduledTimer> earliest = List.copyOf(disk.headSet(window.horizon()));
            assertThat(List.copyOf(window.timers()))
                    .isEqualTo(earliest)
                    .hasSizeLessThanOrEqualTo(sizeMax);
            assertThat(window.next())
                    .isEqualTo(earliest.isEmpty() ? window.horizon() : disk.first());
        }
    }

    @Test
    void theHorizonOfAReplicaThatNeverReadsFollowsTheFiredTimers() {
        ScheduledTimer timer = new ScheduledTimer("a", 900);
        assertThat(TimerWindow.from(5).minus(timer).horizon().atMillis()).isEqualTo(5);
        assertThat(TimerWindow.from(5).fired(timer).horizon()).isEqualTo(timer);
    }
}
