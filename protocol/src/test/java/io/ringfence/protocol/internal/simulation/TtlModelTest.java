package io.ringfence.protocol.internal.simulation;

import static io.ringfence.protocol.internal.simulation.TimeLedger.TTL_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.internal.simulation.TimeLedger.Stamped;
import org.junit.jupiter.api.Test;

/**
 * The checks of leases can fail, although a mutant of the clock violates another property first.
 */
class TtlModelTest {
    private static final long START = 1_000_000;

    private TtlModel model = TtlModel.NONE;
    private long index;

    private void command(long realMillis, long stampMillis) {
        long real = START + realMillis;
        long stamp = START + stampMillis;
        Stamped entry = new Stamped(EntryId.of(1, ++index), stamp, stamp, real, real, 0, true);
        model = model.after(entry, 1, 0, event -> {});
    }

    @Test
    void aClockThatIsFastByMoreThanTheHolderAllowsGivesTwoHolders() {
        command(0, 0);
        command(TTL_MILLIS / 2, TTL_MILLIS / 2);
        command(TTL_MILLIS * 99 / 100, TTL_MILLIS);
        assertThat(model.granted().id()).isEqualTo(EntryId.of(1, 3));
        command(TTL_MILLIS * 3 / 2, TTL_MILLIS * 3 / 2);

        assertThatThrownBy(() -> command(TTL_MILLIS * 197 / 100, 2 * TTL_MILLIS))
                .hasMessageContaining("a lease has one holder");
    }

    @Test
    void aClockThatStandsStillKeepsAnAbandonedLease() {
        command(0, 0);

        assertThatThrownBy(() -> command(2 * TTL_MILLIS, 0))
                .hasMessageContaining("an abandoned lease ends");
    }
}
