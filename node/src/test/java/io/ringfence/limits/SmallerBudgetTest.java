package io.ringfence.limits;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.AlarmNode;
import io.ringfence.Alarms;
import io.ringfence.Disk;
import io.ringfence.api.Outcome;
import io.ringfence.outbox.Outbox;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Timers and an outbox that were filled under higher limits, as an earlier release had them. */
@Tag("ci")
class SmallerBudgetTest {
    private static final long DISTANT_MILLIS = 4_000_000_000_000L;
    private static final String LONG_KEY = "k".repeat(1_000);
    private static final int TIMERS = 80;
    private static final int BATCHES = 26;

    @Test
    void aStateAboveItsLimitsLoadsAndShrinks() {
        Disk disk = Disk.empty();
        try (AlarmNode node = AlarmNode.alone(disk, budget("50 MiB"))) {
            for (int i = 0; i < BATCHES; i++) node.write(schedule(i, DISTANT_MILLIS));
            for (int i = 0; i < 4; i++) node.write(Alarms.publish("out", "e".repeat(200_000)));
        }
        try (AlarmNode node = AlarmNode.alone(disk, budget("1 KiB"))) {
            assertThat(node.outbox("out").events()).isEqualTo(4);
            assertThat(node.submit(Alarms.publish("out", "e")).toString()).contains("out is full");
            assertThat(node.submit(schedule(BATCHES, DISTANT_MILLIS)))
                    .isInstanceOfSatisfying(
                            Outcome.Rejected.class,
                            o -> assertThat(o.rejection().full()).as("%s", o).isTrue());

            for (int i = 0; i < 2; i++) node.write(schedule(i, 0));
            node.deliver(Outbox.batches("out", (group, events) -> {}));
            node.awaitDelivered("out");

            node.write(schedule(BATCHES, DISTANT_MILLIS));
            node.write(Alarms.publish("out", "e"));
            assertThat(node.counts().of("k")).isEqualTo(2 * TIMERS);
        }
    }

    private static String budget(String size) {
        return "ringfence { chunk-store.memory-chunk-bytes = 65536, heap.budget = " + size + " }";
    }

    private static Alarms.Schedule schedule(int batch, long atMillis) {
        return new Alarms.Schedule(LONG_KEY + batch + "-", TIMERS, atMillis);
    }
}
