package io.ringfence.protocol.internal.values;

/**
 * The limits and timeouts of a leader. Times are in milliseconds, and sizes in bytes.
 *
 * @param electionTimeoutMillis how long a step before serving may take without progress
 * @param checkQuorumMillis a leader steps down after this long without responses from a quorum
 * @param heartbeatMillis the longest interval between two messages to a replica
 * @param retransmitMillis how long to wait for a response before a request is resent
 * @param backoffMillis the shortest pause before the next pre-vote; doubles with each failure
 * @param batchEntriesMax entries in one append
 * @param batchBytesMax bytes in one append; below the transport's frame
 * @param windowMax appends in flight to one replica
 * @param pendingEntriesMax entries not yet committed
 * @param pendingBytesMax bytes not yet committed
 * @param commandBytesMax bytes of one command
 */
public record LeaderSettings(
        long electionTimeoutMillis,
        long checkQuorumMillis,
        long heartbeatMillis,
        long retransmitMillis,
        long backoffMillis,
        int batchEntriesMax,
        int batchBytesMax,
        int windowMax,
        int pendingEntriesMax,
        int pendingBytesMax,
        int commandBytesMax) {
    public LeaderSettings {
        if (heartbeatMillis * 2 > checkQuorumMillis) {
            throw new IllegalArgumentException(
                    "check-quorum ("
                            + checkQuorumMillis
                            + " ms) must be at least two heartbeats ("
                            + heartbeatMillis
                            + " ms)");
        }
        if (batchEntriesMax < 1 || windowMax < 1 || batchBytesMax < commandBytesMax) {
            throw new IllegalArgumentException(
                    "a batch holds at least one command of the largest size, and the window one"
                            + " batch");
        }
    }

    /** Settings for a local network. A node takes its settings from its configuration instead. */
    public static LeaderSettings standard() {
        return new LeaderSettings(
                1_000,
                2_000,
                200,
                1_000,
                100,
                1_024,
                512 * 1024,
                8,
                8_192,
                32 * 1024 * 1024,
                256 * 1024);
    }
}
