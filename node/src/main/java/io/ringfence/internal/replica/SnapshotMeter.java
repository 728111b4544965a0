package io.ringfence.internal.replica;

import io.ringfence.persistence.snapshot.SnapshotRecords;
import io.ringfence.protocol.log.LogPosition;
import io.ringfence.protocol.log.SnapshotPace;
import java.util.Iterator;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/** Counts how much of one snapshot was written and read back. Thread-safe. */
final class SnapshotMeter {
    private final LogPosition at;
    private final AtomicLong writtenBytes = new AtomicLong();
    private final AtomicLong writtenRecords = new AtomicLong();
    private final AtomicLong readRecords = new AtomicLong();

    SnapshotMeter(LogPosition at) {
        this.at = at;
    }

    /** The same records, which are counted as the writer takes them. */
    SnapshotRecords writing(SnapshotRecords records) {
        Iterator<byte[]> counted =
                new Iterator<>() {
                    @Override
                    public boolean hasNext() {
                        return records.state().hasNext();
                    }

                    @Override
                    public byte[] next() {
                        byte[] record = records.state().next();
                        writtenBytes.addAndGet((long) Integer.BYTES + record.length);
                        writtenRecords.incrementAndGet();
                        return record;
                    }
                };
        return new SnapshotRecords(records.sessions(), records.effects(), counted);
    }

    /** Counts a record at each poll, see {@link SnapshotVerifier}. */
    BooleanSupplier reading(BooleanSupplier cancelled) {
        return () -> {
            readRecords.incrementAndGet();
            return cancelled.getAsBoolean();
        };
    }

    SnapshotPace.Work work(long lastBytes) {
        double readBack = readRecords.get() / (writtenRecords.get() + 1.0);
        return new SnapshotPace.Work(at, lastBytes, writtenBytes.get(), Math.min(1, readBack));
    }
}
