package io.ringfence.protocol.internal;

/**
 * The limits of a session. The entry that opens it carries them, so that replicas with different
 * settings agree on the outcome of each command.
 *
 * @param ttlMillis the idle time after which the session expires, in steady time
 * @param sessionsMax the maximum number of open sessions when this one is opened, including it
 * @param repliesMax the maximum number of replies that the session stores
 * @param replyBytesMax the size of the stored replies above which no further command is executed
 */
public record SessionLimits(long ttlMillis, int sessionsMax, int repliesMax, long replyBytesMax) {
    private static final int IDLE_DIVISOR = 60;

    public SessionLimits {
        boolean least = ttlMillis > 0 && sessionsMax > 0 && repliesMax > 0 && replyBytesMax > 0;
        boolean endless = ttlMillis == Long.MAX_VALUE || replyBytesMax == Long.MAX_VALUE;
        if (!least || endless) {
            throw new IllegalArgumentException(
                    "session limits must be finite and at least 1, but were "
                            + ttlMillis
                            + " ms, "
                            + sessionsMax
                            + " sessions, "
                            + repliesMax
                            + " replies, "
                            + replyBytesMax
                            + " bytes");
        }
    }

    /** The idle time after which a session may be evicted at the session limit. */
    public long silentMillis() {
        return Math.max(1, ttlMillis / IDLE_DIVISOR);
    }
}
