package io.ringfence.internal.replica.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.ringfence.internal.replica.context.GroupEffects;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.effects.EventId;
import io.ringfence.protocol.internal.effects.Metadata;
import io.ringfence.protocol.internal.effects.OutboxEvent;
import io.ringfence.protocol.internal.effects.PendingEffects;
import io.ringfence.protocol.internal.session.EffectsLimits;
import org.junit.jupiter.api.Test;

class EffectsMetricsTest {
    @Test
    void theMetersOfUnusedOutboxesMakeRoomForNewOnes() {
        SimpleMeterRegistry registry = new SimpleMeterRegistry();
        MeterFactory meters = new MeterFactory();
        meters.addRegistry(registry);
        GroupEffects effects = new GroupEffects(meters, false, () -> 0, () -> EffectsLimits.NONE);
        effects.addHandler("handled");
        OutboxEvent event =
                new OutboxEvent(
                        new EventId(EntryId.of(1, 1), 0), 0, Payload.EMPTY, 1, Metadata.NONE);
        for (int i = 0; i <= EffectsLimits.OUTBOXES_MAX; i++) {
            effects.applied(Index.ZERO, PendingEffects.NONE.with("o" + i, event));
        }
        assertThat(registry.getMeters())
                .map(meter -> meter.getId().getTag("outbox"))
                .containsOnly(null, "handled", "o" + EffectsLimits.OUTBOXES_MAX);
    }
}
