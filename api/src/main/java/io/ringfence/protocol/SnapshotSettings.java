package io.ringfence.protocol;

/**
 * When snapshots are taken, how much of the log stays behind them, and how fast they travel. All
 * replicas of a group need the same positions, because digests are compared there.
 *
 * @param everyEntries a snapshot at each multiple of it; 0 for none but at marks
 * @param everyBytes a snapshot as well wherever the bytes of all entries, from the first one on,
 *     pass a multiple of it; 0 for only the others
 * @param fingerprintEveryEntries a fingerprint at each multiple of it; 0 for none
 * @param tailEntriesMax entries up to the snapshot that stay in the log
 * @param tailBytesMax bytes of these; entries since the snapshot before stay as well, within them
 * @param heldBytesMax bytes of the log that a leader keeps for replicas that lag
 * @param chunksInFlightMax pieces that a replica asks for at a time
 * @param retransmitMillis how long a piece may take before it is asked for again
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
    /** Without a mark no snapshot is taken and no log is cut; no fingerprint is compared. */
    public static final SnapshotSettings OFF = new SnapshotSettings(0, 0, 0, 0, 0, 0, 1, 1_000);

    public SnapshotSettings {
        if (everyEntries < 0 || everyBytes < 0 || fingerprintEveryEntries < 0 || heldBytesMax < 0) {
            throw new IllegalArgumentException("positions and limits are not negative");
        }
        if (tailEntriesMax < 0 || tailBytesMax < 0) {
            throw new IllegalArgumentException("what stays of the log is not negative");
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
