package io.ringfence.protocol;

/**
 * The limits of a session. The entry that opens it carries them, so that replicas with different
 * settings agree on the outcome of each command.
 *
 * @param ttlMillis without a command, on the replicated clock, until it expires
 * @param sessionsMax how many may live when it is opened, this one included
 * @param repliesMax remembered for it at a time
 * @param replyBytesMax of the replies remembered for it; over that, no further command is executed
 */
public record SessionLimits(long ttlMillis, int sessionsMax, int repliesMax, long replyBytesMax) {
    private static final int SILENT_PART = 60;

    public SessionLimits {
        boolean least = ttlMillis > 0 && sessionsMax > 0 && repliesMax > 0 && replyBytesMax > 0;
        boolean endless = ttlMillis == Long.MAX_VALUE || replyBytesMax == Long.MAX_VALUE;
        if (!least || endless) {
            throw new IllegalArgumentException(
                    "each limit of a session is at least 1, and there is one: "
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

    /** After so long without a command a session may end for want of room. */
    public long silentMillis() {
        return Math.max(1, ttlMillis / SILENT_PART);
    }
}
