package io.ringfence.protocol.internal.effects;

/**
 * A timer that has not fired. Timers are ordered by time, then by key.
 *
 * @param atMillis on the replicated clock
 * @param failures how often in a row the timer was postponed
 */
public record ScheduledTimer(String key, long atMillis, int failures)
        implements Comparable<ScheduledTimer> {
    private static final long FIRST_PAUSE_MILLIS = 1_000;
    private static final long PAUSE_MILLIS_MAX = 300_000;

    /** Roughly the heap that a timer takes beside its key. */
    private static final int OVERHEAD_BYTES = 160;

    public ScheduledTimer {
        if (atMillis < 0 || failures < 0) {
            throw new IllegalArgumentException(
                    "invalid timer: time " + atMillis + ", failures " + failures);
        }
    }

    public ScheduledTimer(String key, long atMillis) {
        this(key, atMillis, 0);
    }

    /** The timer after one more failure. The pause doubles, from one second to five minutes. */
    public ScheduledTimer postponed(long nowMillis) {
        long pause = Math.min(FIRST_PAUSE_MILLIS << Math.min(failures, 10), PAUSE_MILLIS_MAX);
        return new ScheduledTimer(key, nowMillis + pause, failures + 1);
    }

    /** Like {@link #postponed}, but by 4 s at most, so that it fires soon after the upgrade. */
    public ScheduledTimer awaitingUpgrade(long nowMillis) {
        return new ScheduledTimer(key, atMillis, Math.min(failures, 2)).postponed(nowMillis);
    }

    /** What the timer counts towards the limit of its group. */
    public long sizeBytes() {
        return OVERHEAD_BYTES + 2L * key.length();
    }

    ScheduledTimer notBefore(long earliestMillis) {
        return new ScheduledTimer(key, Math.max(atMillis, earliestMillis), failures);
    }

    @Override
    public int compareTo(ScheduledTimer other) {
        int byTime = Long.compare(atMillis, other.atMillis);
        return byTime != 0 ? byTime : key.compareTo(other.key);
    }
}
