package io.ringfence.internal.memory;

/**
 * What one replica takes of its node's disk.
 *
 * @param stateBytes the size of its newest snapshot
 * @param copies how often a snapshot is stored: twice for entities, and otherwise once
 * @param previousBytes the size of the previous snapshot, if the replica keeps that too
 * @param logBytes the entries after its newest snapshot
 * @param writingBytes the most that a snapshot in progress has taken so far
 */
public record DiskUse(
        long stateBytes, int copies, long previousBytes, long logBytes, long writingBytes) {
    /**
     * The next snapshot may leave the present one in place, and the one after that must fit too.
     */
    long neededBytes() {
        return (copies + 1) * stateBytes - Math.min(previousBytes, stateBytes);
    }
}
