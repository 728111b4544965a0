package io.ringfence.protocol.internal.values;

/**
 * When snapshots are taken, how much of the log is kept after compaction, and how snapshots are
 * transferred. All replicas of a group need the same positions, because digests are compared there.
 *
 * @param everyEntries a snapshot is taken at each multiple of this index; 0 for snapshots only on
 *     request, and when the log nears its limit in memory
 * @param everyBytes a snapshot is also taken whenever the total size of all entries, from the first
 *     one on, passes a multiple of this size; 0 turns that off
 * @param fingerprintEveryEntries a fingerprint is taken at each multiple of this index; 0 for none
 * @param tailEntriesMax how many entries up to the snapshot are kept in the log
 * @param tailBytesMax the size limit of that tail. All entries since the previous snapshot are kept
 *     if they fit into it
 * @param heldBytesMax bytes of the log that a leader keeps for lagging replicas; with 0 it keeps
 *     none during the transfer of a snapshot either
 * @param chunksInFlightMax how many chunks a replica requests at a time
 * @param retransmitMillis how long to wait for a chunk before it is requested again
 */
public record SnapshotSettings(
        long everyEntries,
        long everyBytes,
        long fingerprintEveryEntries,
        int tailEntriesMax,
        int tailBytesMax,
        long heldBytesMax,
        int chunksInFlightMax,
        long retransmitMillis) {
    /** No automatic snapshots or compaction, and no comparison of fingerprints. */
    public static final SnapshotSettings OFF = new SnapshotSettings(0, 0, 0, 0, 0, 0, 1, 1_000);

    public SnapshotSettings {
        if (everyEntries < 0 || everyBytes < 0 || fingerprintEveryEntries < 0 || heldBytesMax < 0) {
            throw new IllegalArgumentException("positions and limits are not negative");
        }
        if (tailEntriesMax < 0 || tailBytesMax < 0) {
            throw new IllegalArgumentException("the limits of the log's tail must not be negative");
        }
        if (chunksInFlightMax < 1 || retransmitMillis < 1) {
            throw new IllegalArgumentException(
                    "the chunks in flight and the retransmit interval must be positive");
        }
    }

    /** For states of any size: a snapshot every 10,000 entries, or 16 MiB of them. */
    public static SnapshotSettings standard() {
        return new SnapshotSettings(
                10_000,
                16L * 1024 * 1024,
                1_000,
                10_000,
                4 * 1024 * 1024,
                64L * 1024 * 1024,
                4,
                1_000);
    }
}
