package io.ringfence.internal.replica.state;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.Iterator;
import java.util.function.Consumer;

/**
 * Estimates whether a state that is being decoded fits into the heap. The estimates are generous,
 * because an {@link OutOfMemoryError} may hit any thread, and stops the node.
 *
 * @param fullBytes the live heap above which the node is full; 0 if it has no such mark
 * @param usedBytes in use after the last garbage collection
 * @param copy whether the state is in the heap already, which limits the size of the decoded one
 */
public record HeapBudget(long maxBytes, long fullBytes, long usedBytes, boolean copy) {
    /** What a decoder may fill for a moment. The collector needs the rest. */
    private static final double USABLE = 0.85;

    /** Bytes of objects for each byte of a record, unless the decoder allocates more. */
    private static final int EXPANSION = 8;

    /** A decoder may copy what it has collected once more, and the comparison needs room too. */
    private static final int COPIES = 2;

    /** At least 1/64 of the heap counts as free, because the used bytes include garbage. */
    private static final int FREE_PART = 64;

    private static final int SLICE_PART = 2_048;

    /** Thrown instead of a record for which there is no room. */
    static final class Exhausted extends RuntimeException {
        Exhausted() {
            super("the heap has no room to decode the next record");
        }
    }

    /** For a second copy of a state that is in the heap. */
    HeapBudget forCopy() {
        return new HeapBudget(maxBytes, fullBytes, usedBytes, true);
    }

    /** Whether a state with that many bytes of records fits, however full the heap is. */
    boolean isSmall(long recordBytes) {
        return recordBytes * EXPANSION <= maxBytes / FREE_PART;
    }

    /** Whether a state with that many bytes of records is expected to fit. */
    boolean fits(long recordBytes) {
        return fits(recordBytes, recordBytes * EXPANSION);
    }

    private boolean fits(long recordBytes, long objectBytes) {
        long stateBytes = copy ? Math.min(objectBytes, usedBytes + recordBytes) : objectBytes;
        long roomBytes = ((long) (USABLE * maxBytes) - usedBytes) / COPIES;
        // A state that exists only for a check must not make the group reject commands.
        if (fullBytes > 0) roomBytes = Math.min(roomBytes, fullBytes - usedBytes);
        return stateBytes <= Math.max(roomBytes, maxBytes / FREE_PART);
    }

    /** The bytes of records to decode at a time: so few that their objects die young. */
    long sliceBytes() {
        return maxBytes / SLICE_PART;
    }

    /**
     * Wraps a decoder, so that it throws {@link Exhausted} once its thread has allocated more than
     * fits. The decoder cannot retain more than it has allocated.
     */
    Consumer<Iterator<byte[]>> guarding(Consumer<Iterator<byte[]>> decoding) {
        return records -> {
            Guard guard = new Guard(records);
            try {
                decoding.accept(guard);
            } catch (Exception e) {
                // The decoder may have wrapped the guard's exception.
                if (!guard.exhausted) throw e;
            }
            if (guard.exhausted) throw new Exhausted();
        };
    }

    /** The current thread's allocations so far; constant on a JVM that does not track them. */
    private static long allocatedBytes() {
        return ManagementFactory.getThreadMXBean() instanceof ThreadMXBean threads
                        && threads.isThreadAllocatedMemorySupported()
                ? threads.getCurrentThreadAllocatedBytes()
                : 0;
    }

    private final class Guard implements Iterator<byte[]> {
        private final Iterator<byte[]> records;
        private final long allocatedBeforeBytes = allocatedBytes();
        private long recordBytes;
        private boolean exhausted;

        Guard(Iterator<byte[]> records) {
            this.records = records;
        }

        @Override
        public boolean hasNext() {
            return records.hasNext();
        }

        @Override
        public byte[] next() {
            byte[] record = records.next();
            recordBytes += record.length;
            long soFarBytes = allocatedBytes() - allocatedBeforeBytes;
            exhausted |= !fits(recordBytes, soFarBytes + (long) record.length * EXPANSION);
            if (exhausted) throw new Exhausted();
            return record;
        }
    }
}
