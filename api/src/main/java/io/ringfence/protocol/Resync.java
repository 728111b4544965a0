package io.ringfence.protocol;

/**
 * The progress of a snapshot transfer to a replica, for status reports.
 *
 * @param snapshot the snapshot's last entry
 * @param source the replica that serves the chunks
 * @param storedBytes the bytes stored so far, assuming that all chunks have the same size
 * @param bytes the size of the snapshot
 */
public record Resync(EntryId snapshot, ReplicaId source, long storedBytes, long bytes) {
    public Resync {
        if (storedBytes < 0 || bytes < storedBytes) {
            throw new IllegalArgumentException(storedBytes + " B of " + bytes + " B");
        }
    }
}
