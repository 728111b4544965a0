package io.ringfence.machines;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.api.Applied;
import io.ringfence.api.Context;
import io.ringfence.api.StateMachine;
import io.ringfence.machines.TimestampCommand.Take;
import io.ringfence.machines.TimestampReply.Taken;
import io.ringfence.protocol.EntryId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TimestampOracleTest {
    private static final StateMachine<Long, TimestampCommand, TimestampReply> MACHINE =
            TimestampOracle.machine();

    private long state = MACHINE.empty();

    private TimestampReply take(int count, long nowMillis) {
        Context context = new Context(EntryId.of(1, 1), nowMillis, 1, nowMillis, Map.of());
        Applied<Long, TimestampReply> applied = MACHINE.apply(state, context, new Take(count));
        state = applied.state();
        return applied.reply();
    }

    @Test
    void aTimestampIsTheReplicatedClockInMicroseconds() {
        assertThat(take(1, 1_700_000_000_123L)).isEqualTo(new Taken(1_700_000_000_123_000L, 1));
        assertThat(take(1, 1_700_000_000_124L)).isEqualTo(new Taken(1_700_000_000_124_000L, 1));
    }

    @Test
    void timestampsWithinAMillisecondAreConsecutive() {
        assertThat(take(3, 5)).isEqualTo(new Taken(5_000, 3));
        assertThat(take(1, 5)).isEqualTo(new Taken(5_003, 1));
    }

    @Test
    void takingManyTimestampsRunsAheadOfTheClock() {
        assertThat(take(1_000_000, 5)).isEqualTo(new Taken(5_000, 1_000_000));
        assertThat(take(1, 6)).isEqualTo(new Taken(1_005_000, 1));
        assertThat(take(1, 1_006)).isEqualTo(new Taken(1_006_000, 1));
    }

    @Test
    @DisplayName("C8 no timestamp repeats while the clock stalls, as under a leader that is behind")
    void aStalledClockRepeatsNoTimestamp() {
        take(1, 1_000);
        for (int i = 1; i < 100; i++) assertThat(take(1, 1_000)).isEqualTo(new Taken(taken(i), 1));
    }

    private static long taken(int i) {
        return 1_000_000L + i;
    }

    @ParameterizedTest
    @ValueSource(ints = {0, -1, TimestampCommand.COUNT_MAX + 1, Integer.MIN_VALUE})
    void aCountHasBounds(int count) {
        assertThatThrownBy(() -> new Take(count))
                .hasMessage("one takes 1 to 1000000 timestamps at once, but was " + count);
    }

    @Test
    void aTimestampOverflowIsRejected() {
        take(1, 1);
        assertThatThrownBy(() -> take(1, Long.MAX_VALUE / 1_000 + 1))
                .isInstanceOf(ArithmeticException.class);
        assertThatThrownBy(
                        () ->
                                MACHINE.apply(
                                        Long.MAX_VALUE,
                                        new Context(EntryId.of(1, 1), 1, 1, 1, Map.of()),
                                        new Take(1)))
                .isInstanceOf(ArithmeticException.class);
    }

    @Test
    void theStateSurvivesASnapshot() {
        take(7, 1_234);
        List<byte[]> records = new ArrayList<>();
        MACHINE.snapshots().encode(state).forEachRemaining(records::add);
        assertThat(MACHINE.snapshots().decode(records.iterator())).isEqualTo(1_234_007L);
    }
}
