package io.ringfence.internal.replica.state;

import io.ringfence.api.SnapshotCodec;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;

/**
 * Decodes the records of a snapshot a slice at a time, and discards the results. That shows that
 * the codec accepts each record, and needs little heap. It works for codecs whose records, after a
 * header, do not depend on one another.
 */
final class SnapshotSlices {
    /** The first records may be a header, such as a count, so every slice starts with them. */
    private static final int HEADER_RECORDS = 16;

    /** Roughly the heap that an empty record takes. */
    private static final int RECORD_OVERHEAD_BYTES = 16;

    private SnapshotSlices() {}

    /** Throws {@link SnapshotVerifier.Unverifiable} if a slice is undecodable, or too large. */
    static void decode(SnapshotCodec<?> codec, Iterator<byte[]> records, HeapBudget room) {
        List<byte[]> header = take(records, HEADER_RECORDS, room);
        do {
            List<byte[]> slice = new ArrayList<>(header);
            slice.addAll(take(records, Integer.MAX_VALUE, room));
            decode(codec, slice, room);
        } while (records.hasNext());
    }

    private static List<byte[]> take(Iterator<byte[]> records, int countMax, HeapBudget room) {
        List<byte[]> taken = new ArrayList<>();
        long bytes = 0;
        while (taken.size() < countMax && bytes <= room.sliceBytes() && records.hasNext()) {
            byte[] record = records.next();
            taken.add(record);
            bytes += record.length + RECORD_OVERHEAD_BYTES;
        }
        return taken;
    }

    private static void decode(SnapshotCodec<?> codec, List<byte[]> records, HeapBudget room) {
        if (!room.fits(records.stream().mapToLong(record -> record.length).sum())) {
            throw new SnapshotVerifier.Unverifiable(new HeapBudget.Exhausted());
        }
        Slice slice = new Slice(records.iterator());
        try {
            codec.decode(slice);
        } catch (Exception e) {
            // A decoder that knows the count of all records has accepted those of this slice.
            if (!slice.overrun) throw new SnapshotVerifier.Unverifiable(e);
        }
        if (slice.hasNext()) {
            throw new SnapshotVerifier.Unverifiable(
                    new IllegalArgumentException("decode left records unread"));
        }
    }

    private static final class Slice implements Iterator<byte[]> {
        private final Iterator<byte[]> records;

        /** Whether the decoder asked for a record after the last one. */
        private boolean overrun;

        Slice(Iterator<byte[]> records) {
            this.records = records;
        }

        @Override
        public boolean hasNext() {
            return records.hasNext();
        }

        @Override
        public byte[] next() {
            // The header is decoded again, and a decoder may change the array that it gets.
            if (records.hasNext()) return records.next().clone();
            overrun = true;
            throw new NoSuchElementException("the end of a slice of the snapshot");
        }
    }
}
