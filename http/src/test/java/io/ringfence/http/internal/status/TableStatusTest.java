package io.ringfence.http.internal.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.outbox.OutboxStatus;
import io.ringfence.protocol.EntryId;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TableStatusTest {
    private static final EntryId NEXT = EntryId.of(3, 17);
    private static final OutboxStatus CURRENT = part(0, null, 0, 0, null, null);
    private static final OutboxStatus BEHIND = part(1_200, NEXT, 2_500, 0, null, null);
    private static final OutboxStatus REFILLING = part(1, EntryId.ZERO, 0, 0, null, 4_000L);
    private static final OutboxStatus STOPPED = part(1, EntryId.ZERO, 0, 1, "foreign", null);
    private static final OutboxStatus UNREAD = part(1, EntryId.ZERO, 0, 3, null, null);

    private static OutboxStatus part(
            long entries,
            EntryId oldest,
            long ageMillis,
            int failures,
            String stopped,
            Long refilled) {
        return new OutboxStatus(
                "table.orders",
                entries,
                0,
                Optional.ofNullable(oldest),
                ageMillis,
                true,
                failures,
                Optional.of("no database").filter(any -> failures > 0),
                Optional.empty(),
                Optional.ofNullable(stopped),
                Optional.empty(),
                0,
                Optional.ofNullable(refilled),
                0);
    }

    private static String summary(int partitions, OutboxStatus... parts) {
        return new TableStatus("orders", List.of(parts), partitions).summary();
    }

    @Test
    void aTableIsUpToDateOnlyIfAllPartitionsSaySo() {
        assertThat(summary(2, CURRENT, CURRENT)).isEqualTo("up to date");
        assertThat(summary(2, CURRENT)).isEqualTo("position unknown in 1 of 2 partitions");
        assertThat(summary(1, UNREAD)).isEqualTo("failing; position unknown");
        assertThat(summary(1, STOPPED)).isEqualTo("stopped");
        assertThat(summary(3, REFILLING, BEHIND, REFILLING))
                .isEqualTo(
                        "refilling in 2 of 3 partitions, 8,000 rows and entities compared; 1,200"
                                + " entries behind, by 2.5 s");
    }

    @Test
    void onlyLastingFailuresDegradeTheHealth() {
        assertThat(List.of(REFILLING, BEHIND, UNREAD)).noneMatch(DeliveryHealth::fails);
        assertThat(
                        List.of(
                                part(1, NEXT, 10_000, 1, null, null),
                                part(1, EntryId.ZERO, 0, 10, null, 0L)))
                .allMatch(DeliveryHealth::fails);
    }
}
