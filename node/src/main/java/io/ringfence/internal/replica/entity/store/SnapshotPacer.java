package io.ringfence.internal.replica.entity.store;

import io.ringfence.internal.replica.state.SnapshotWork;
import io.ringfence.persistence.internal.snapshot.ChunkStore;
import io.ringfence.protocol.EntryId;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Reports the progress of one snapshot's segments, ends it if it was cancelled or the disk is full,
 * and keeps it within the chunk store's rate limit. Files may take twice that rate, because no
 * database logs them. Blocks. Not thread-safe.
 */
final class SnapshotPacer implements AutoCloseable {
    private static final long CHECKED_BYTES = 1 << 20;
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final SnapshotWork work;

    /** Null without a rate limit. */
    private final ChunkStore store;

    private long dueNanos = System.nanoTime();

    /** The store divides its limit among the open drafts. Null until the first flush. */
    private ChunkStore.Draft share;

    // The part of the whole snapshot at which this work starts and ends.
    private double from;
    private double to;

    private long expectedBytes = 1;
    private long doneBytes;
    private long takenBytes;
    private long uncheckedBytes = CHECKED_BYTES;

    SnapshotPacer(SnapshotWork work, ChunkStore store) {
        this.work = work;
        this.store = store;
    }

    static SnapshotPacer unlimited() {
        return new SnapshotPacer(SnapshotWork.NONE, null);
    }

    /** About that many bytes lead from one part of the snapshot to another. */
    void expect(long bytes, double fromPart, double toPart) {
        from = fromPart;
        to = toPart;
        expectedBytes = Math.max(1, bytes);
        doneBytes = 0;
    }

    /** The merges have ended, and that much is left to publish. */
    void merged(long bytes) {
        expect(bytes, part(), to);
    }

    private double part() {
        return from + (to - from) * Math.min(1, doneBytes / (double) expectedBytes);
    }

    void writing(int bytes) {
        uncheckedBytes += bytes;
        if (uncheckedBytes >= CHECKED_BYTES) {
            work.requireRoom(
                    0, bytes + Math.min(CHECKED_BYTES, Math.max(0, expectedBytes - doneBytes) / 2));
            uncheckedBytes = 0;
        }
        takenBytes += bytes;
        advance(bytes);
    }

    void removed(int bytes) {
        takenBytes -= bytes;
    }

    void flushed(int bytes) {
        pause(bytes / 2);
    }

    void searching(int bytes) {
        advance(bytes);
    }

    void published(int bytes) {
        advance(bytes);
    }

    void copying(int bytes) {
        work.requireRoom(bytes, 0);
        pause(bytes);
        advance(bytes);
    }

    private void advance(int bytes) {
        work.requireWanted();
        doneBytes += bytes;
        work.advanced(part(), takenBytes);
    }

    private void pause(int bytes) {
        if (store == null) return;
        if (share == null) share = store.draft(EntryId.ZERO);
        dueNanos += bytes * 1_000_000_000L / store.writtenBytesPerSecond();
        for (long early; (early = dueNanos - System.nanoTime()) > 0; work.requireWanted()) {
            LockSupport.parkNanos(Math.min(early, POLL_NANOS));
        }
    }

    @Override
    public void close() {
        if (share != null) share.discard();
    }
}
