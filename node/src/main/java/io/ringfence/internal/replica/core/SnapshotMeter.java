package io.ringfence.internal.replica.core;

import io.ringfence.internal.replica.state.SnapshotWork;
import io.ringfence.persistence.internal.snapshot.SnapshotRecords;
import io.ringfence.protocol.internal.log.LogPosition;
import io.ringfence.protocol.internal.log.Snapshot;
import io.ringfence.protocol.internal.log.SnapshotPace;
import java.util.Iterator;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;

/**
 * Counts how much of one snapshot was written and read back, and ends it with {@link
 * SnapshotRoom.Exhausted} before it takes the last space of the disk. Thread-safe.
 */
final class SnapshotMeter implements SnapshotWork {
    /** The disk is checked after this many bytes. */
    private static final long CHECKED_BYTES = 1 << 20;

    private final LogPosition at;
    private final SnapshotRoom room;
    private final AtomicLong writtenBytes = new AtomicLong();
    private final AtomicLong writtenRecords = new AtomicLong();
    private final AtomicLong readRecords = new AtomicLong();

    private final BooleanSupplier cancelled;

    /** What a storage with files has reported; negative until it does. */
    private volatile double part = -1;

    private volatile long fileBytes;
    private volatile UnaryOperator<Snapshot> whole = UnaryOperator.identity();

    SnapshotMeter(LogPosition at, SnapshotRoom room, BooleanSupplier cancelled) {
        this.cancelled = cancelled;
        this.at = at;
        this.room = room;
    }

    @Override
    public void requireWanted() {
        if (cancelled.getAsBoolean()) throw new CancellationException();
    }

    @Override
    public void advanced(double part, long fileBytes) {
        this.part = part;
        this.fileBytes = Math.max(this.fileBytes, fileBytes);
    }

    @Override
    public void describe(UnaryOperator<Snapshot> whole) {
        this.whole = whole;
    }

    /** Adds the segments, if the snapshot has any. */
    Snapshot described(Snapshot head) {
        return whole.apply(head);
    }

    @Override
    public void requireRoom(long chunkBytes, long fileBytes) {
        if (!room.fits(chunkBytes, fileBytes)) throw new SnapshotRoom.Exhausted();
    }

    /** The same records, which are counted as the writer takes them. */
    SnapshotRecords writing(SnapshotRecords records) {
        // A state that deletes have made small must fit into the room that was kept for them.
        requireRoom(1, 0);
        Iterator<byte[]> counted =
                new Iterator<>() {
                    @Override
                    public boolean hasNext() {
                        return records.state().hasNext();
                    }

                    @Override
                    public byte[] next() {
                        byte[] record = records.state().next();
                        long before = writtenBytes.getAndAdd((long) Integer.BYTES + record.length);
                        long after = writtenBytes.get();
                        if (before / CHECKED_BYTES != after / CHECKED_BYTES) {
                            requireRoom(CHECKED_BYTES + record.length, after);
                        }
                        writtenRecords.incrementAndGet();
                        return record;
                    }
                };
        return new SnapshotRecords(records.sessions(), records.effects(), counted);
    }

    /**
     * Counts a record, and says whether the snapshot was cancelled: see {@link SnapshotVerifier}.
     */
    boolean onRead() {
        readRecords.incrementAndGet();
        return cancelled.getAsBoolean();
    }

    long writtenBytes() {
        return Math.max(writtenBytes.get(), fileBytes);
    }

    SnapshotPace.Work work(long lastBytes) {
        if (part >= 0) return SnapshotPace.Work.of(at, part);
        double readBack = readRecords.get() / (writtenRecords.get() + 1.0);
        return new SnapshotPace.Work(at, lastBytes, writtenBytes.get(), Math.min(1, readBack));
    }
}
