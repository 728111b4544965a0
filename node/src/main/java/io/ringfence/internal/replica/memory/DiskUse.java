package io.ringfence.internal.replica.memory;

/**
 * What one replica takes of its node's disk.
 *
 * @param stateBytes the size of its newest snapshot
 * @param copies how often a snapshot is stored on this disk
 * @param replacedBytes what the newest takes, in all copies, that the next one may not share
 * @param previousBytes what only the previous snapshot takes, if the replica keeps that too
 * @param logBytes the entries after its newest snapshot
 * @param writingBytes the most that a snapshot in progress has taken so far
 */
public record DiskUse(
        long stateBytes,
        int copies,
        long replacedBytes,
        long previousBytes,
        long logBytes,
        long writingBytes) {
    /** For snapshots that share nothing. */
    public DiskUse(
            long stateBytes, int copies, long previousBytes, long logBytes, long writingBytes) {
        this(stateBytes, copies, stateBytes, previousBytes, logBytes, writingBytes);
    }

    /**
     * The next snapshot may leave the present one in place, and the one after that must fit too,
     * even if it shares nothing, as after a purge.
     */
    long neededBytes() {
        return copies * stateBytes + replacedBytes - Math.min(previousBytes, replacedBytes);
    }
}
