package io.ringfence.api.internal.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.api.internal.ManualTimer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Finds calls that do not return, with a timer that the test advances. */
class CallMonitorTest {
    private final ManualTimer timer = new ManualTimer();
    private final List<String> reports = new ArrayList<>();
    private final CallMonitor monitor =
            new CallMonitor(
                    timer,
                    CallMonitor.INTERVAL_MILLIS_MAX,
                    (thread, call, millis) -> reports.add(call + " " + millis));

    @Test
    void aRunningCallIsReportedAtEachCheck() {
        monitor.enter("apply");
        timer.advance(4);
        assertThat(reports).containsExactly("apply 250", "apply 500", "apply 750", "apply 1000");
    }

    @Test
    void aSeriesOfShortCallsIsNotReportedAndSharesOneCheck() {
        for (int i = 0; i < 10; i++) {
            monitor.enter("apply");
            monitor.exit();
            monitor.enter("query");
            assertThat(timer.scheduled()).isOne();
            timer.advance(1);
            monitor.exit();
        }
        assertThat(reports).isEmpty();
    }

    @Test
    void anIdleMonitorHasNoTimerUntilTheNextCall() {
        assertThat(timer.scheduled()).isZero();
        monitor.enter("apply");
        monitor.exit();
        timer.advance(2);
        assertThat(timer.scheduled()).isZero();

        monitor.enter("query");
        timer.advance(1);
        assertThat(reports).containsExactly("query 250");
    }

    @Test
    void checksOfDifferentGroupsShareABeatAndNoneIsEarly() {
        long milli = 1_000_000;
        assertThat(
                        LongStream.of(1, 10, 25)
                                .map(now -> now * milli + CallMonitor.untilBeat(now * milli, 50)))
                .containsOnly(75 * milli);
        assertThat(CallMonitor.untilBeat(3 * milli, 1)).isEqualTo(milli);
    }
}
