package io.ringfence;

import io.ringfence.outbox.OutboxStatus;
import java.util.List;

/**
 * The timers and the outboxes of an event-sourced group, as one replica has applied them.
 *
 * @param timers the number of timers that have not fired
 * @param timersLateMillis how long the earliest of them is overdue; 0 when none is due
 * @param outboxes those that contain events or have a handler on that node, by name
 */
public record EffectsStatus(long timers, long timersLateMillis, List<OutboxStatus> outboxes) {
    public EffectsStatus {
        outboxes = List.copyOf(outboxes);
    }
}
