package io.ringfence.api.internal.codec;

import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Iterator;

/** The records of a snapshot as one stream of bytes. Holds one record at a time. */
final class RecordInput extends InputStream {
    private final Iterator<byte[]> records;
    private ByteBuffer record = ByteBuffer.allocate(0);
    private RuntimeException failure;

    RecordInput(Iterator<byte[]> records) {
        this.records = records;
    }

    /** Throws what the records threw, if anything: Jackson wraps it in an exception of its own. */
    void rethrowFailure() {
        if (failure != null) throw failure;
    }

    @Override
    public int read() {
        return hasMore() ? Byte.toUnsignedInt(record.get()) : -1;
    }

    @Override
    public int read(byte[] into, int offset, int length) {
        if (!hasMore()) return -1;
        int taken = Math.min(length, record.remaining());
        record.get(into, offset, taken);
        return taken;
    }

    private boolean hasMore() {
        try {
            while (!record.hasRemaining() && records.hasNext()) {
                record = ByteBuffer.wrap(records.next());
            }
            return record.hasRemaining();
        } catch (RuntimeException e) {
            failure = e;
            throw e;
        }
    }
}
