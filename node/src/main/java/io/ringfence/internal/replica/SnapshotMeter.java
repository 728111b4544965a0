package io.ringfence.internal.replica;

import io.ringfence.persistence.snapshot.SnapshotRecords;
import io.ringfence.protocol.log.LogPosition;
import io.ringfence.protocol.log.SnapshotPace;
import java.util.Iterator;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/**
 * Counts how much of one snapshot was written and read back, and ends it with {@link
 * SnapshotRoom.Exhausted} before it takes the last space of the disk. Thread-safe.
 */
final class SnapshotMeter {
    /** The disk is checked after this many bytes. */
    private static final long CHECKED_BYTES = 1 << 20;

    /** As many pages of entities, which are copied to their file while they are read back. */
    private static final long CHECKED_RECORDS = 128;

    private final LogPosition at;
    private final SnapshotRoom room;
    private final AtomicLong writtenBytes = new AtomicLong();
    private final AtomicLong writtenRecords = new AtomicLong();
    private final AtomicLong readRecords = new AtomicLong();

    SnapshotMeter(LogPosition at, SnapshotRoom room) {
        this.at = at;
        this.room = room;
    }

    private void requireRoom(long chunkBytes, long fileBytes) {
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

    /** Counts a record at each poll, see {@link SnapshotVerifier}. */
    BooleanSupplier reading(BooleanSupplier cancelled) {
        return () -> {
            if (readRecords.incrementAndGet() % CHECKED_RECORDS == 0) requireRoom(0, CHECKED_BYTES);
            return cancelled.getAsBoolean();
        };
    }

    SnapshotPace.Work work(long lastBytes) {
        double readBack = readRecords.get() / (writtenRecords.get() + 1.0);
        return new SnapshotPace.Work(at, lastBytes, writtenBytes.get(), Math.min(1, readBack));
    }
}
