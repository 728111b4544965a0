package io.ringfence.internal.replica.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.leader.ClockReport;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.slf4j.helpers.NOPLogger;

class ClockMonitorTest {
    private final ClockMonitor monitor = new ClockMonitor("g");

    private List<String> check(long nowMillis, long differenceMillis) {
        ClockReport report =
                new ClockReport(
                        0, 0, new TreeMap<>(Map.of(ReplicaId.of("r2"), differenceMillis)), 0);
        return monitor.check(nowMillis, Optional.of(report), NOPLogger.NOP_LOGGER);
    }

    @Test
    void aLateResponseIsNoWarning() {
        assertThat(check(0, -3_000)).isEmpty();
        assertThat(check(50, -3_000)).isEmpty();
        assertThat(check(1_000, 0)).isEmpty();
        assertThat(check(2_000, -3_000)).isEmpty();
    }

    @Test
    void aClockIsReportedFromItsSecondCheckUntilItIsCorrected() {
        check(0, -60_000);

        assertThat(check(1_000, -60_000))
                .containsExactly("the clock of r2 is 60 s behind the agreed time");
        assertThat(check(2_000, 0)).isEmpty();
    }
}
