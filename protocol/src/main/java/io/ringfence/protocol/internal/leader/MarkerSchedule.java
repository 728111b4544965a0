package io.ringfence.protocol.internal.leader;

import io.ringfence.protocol.Index;

/**
 * When the leader appends snapshot markers for a replica that waits for the voters' digests. A
 * snapshot may fail or take long, so markers are repeated, with pauses that double.
 *
 * @param first the index of the first marker; zero before that
 * @param pauseMillis the pause before {@code dueAtMillis}
 */
public record MarkerSchedule(Index first, long dueAtMillis, long pauseMillis) {
    private static final long PAUSE_MILLIS_MAX = 3_600_000;

    /** Snapshots may follow each other without a gap, or hang. */
    private static final long DELAY_MILLIS_MAX = 180_000;

    static MarkerSchedule startingAt(long dueAtMillis) {
        return new MarkerSchedule(Index.ZERO, dueAtMillis, 0);
    }

    /**
     * A marker is repeated later while a slow snapshot runs. A busy replica takes only the newest
     * snapshot that waits, so each replica would take that of another marker.
     */
    boolean isDue(long nowMillis, boolean snapshotRunning) {
        boolean delayed = snapshotRunning && first.isAfter(Index.ZERO);
        return nowMillis >= dueAtMillis + (delayed ? DELAY_MILLIS_MAX : 0);
    }

    MarkerSchedule marked(Index marker, long nowMillis, long firstPauseMillis) {
        long pause = Math.min(Math.max(firstPauseMillis, 2 * pauseMillis), PAUSE_MILLIS_MAX);
        return new MarkerSchedule(
                first.equals(Index.ZERO) ? marker : first, nowMillis + pause, pause);
    }

    /** Whether that position is not older than the first marker. */
    boolean covers(Index position) {
        return first.isAfter(Index.ZERO) && !position.isBefore(first);
    }
}
