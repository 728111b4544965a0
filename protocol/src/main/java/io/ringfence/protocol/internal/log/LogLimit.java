package io.ringfence.protocol.internal.log;

/**
 * How large a replica's log may become in memory, and the parts of that limit (ADR 0063). All sizes
 * are sums of {@link Entry#sizeBytes()}.
 *
 * @param failing whether the replica's latest snapshot has failed, so that its log only grows
 * @param savedBytes the room that new commands may not use yet, see {@link SnapshotPace}
 */
public record LogLimit(long bytes, boolean failing, long savedBytes) {
    /** Far above any log, and small enough to compute with. */
    public static final LogLimit NONE = new LogLimit(Long.MAX_VALUE / 4, false);

    public LogLimit {
        if (bytes < 1 || bytes > Long.MAX_VALUE / 4) {
            throw new IllegalArgumentException("invalid limit of a log: " + bytes + " bytes");
        }
        if (savedBytes < 0) {
            throw new IllegalArgumentException("invalid saved room: " + savedBytes + " bytes");
        }
    }

    public LogLimit(long bytes, boolean failing) {
        this(bytes, failing, 0);
    }

    /** Whether the replica is taking a slow snapshot. */
    public boolean isPacing() {
        return savedBytes > 0;
    }

    /** Only small commands may use the end of the log. */
    public long reserveBytes() {
        return bytes / 16;
    }

    /** The most that stays in the log before a snapshot. */
    public long tailBytes() {
        return bytes / 8;
    }

    /** The most between two snapshots. The rest is for what arrives while one is written. */
    public long spacingBytes() {
        return bytes / 2;
    }

    /** A larger log is compacted at once, without regard for replicas that lag. */
    public long highBytes() {
        return bytes - bytes / 4;
    }

    /** A replica that a quorum needs takes entries beyond its limit, up to this size. */
    public long capBytes() {
        return 2 * bytes;
    }
}
