package io.ringfence;

import io.ringfence.outbox.OutboxStatus;
import java.util.List;

/**
 * The timers and the outboxes of an event-sourced group, as one replica has applied them.
 *
 * <p>A later release may add fields, so the constructor is not API.
 *
 * @param timers the number of timers that have not fired
 * @param timersLateMillis how long the earliest of them is overdue; 0 when none is due
 * @param outboxes those that contain events or have a handler on that node, by name
 * @param overdueTasks of that node, in any kind of group; the oldest first
 */
public record EffectsStatus(
        long timers,
        long timersLateMillis,
        List<OutboxStatus> outboxes,
        List<OverdueTask> overdueTasks) {
    /**
     * A run of a {@link LeaderTask} that has not returned, although its epoch ended more than
     * {@code ringfence.outbox.slow-call} ago.
     *
     * @param ageMillis since the epoch ended
     */
    public record OverdueTask(String name, long ageMillis) {}

    public EffectsStatus {
        outboxes = List.copyOf(outboxes);
        overdueTasks = List.copyOf(overdueTasks);
    }
}
