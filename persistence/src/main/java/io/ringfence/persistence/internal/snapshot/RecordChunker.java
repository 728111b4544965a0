package io.ringfence.persistence.internal.snapshot;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.Queue;

/**
 * Splits records into fixed-size chunks, and computes their digest. Buffers one record and one
 * chunk. Not thread-safe.
 */
public final class RecordChunker {
    private final Iterator<byte[]> records;
    private final int chunkBytes;
    private final MessageDigest digest = RecordStream.sha256();

    /** What did not fit into the previous chunk. */
    private final Queue<ByteBuffer> rest = new ArrayDeque<>();

    private long bytes;

    public RecordChunker(SnapshotRecords records, int chunkBytes) {
        this.records = records.all();
        rest.add(ByteBuffer.wrap(RecordStream.bytes(records.header())));
        this.chunkBytes = chunkBytes;
    }

    /** The next chunk; an empty one at the end. */
    public Payload next() {
        ByteBuffer chunk = ByteBuffer.allocate(chunkBytes);
        putRest(chunk);
        while (chunk.hasRemaining() && records.hasNext()) {
            byte[] record = records.next();
            if (record.length <= chunk.remaining() - RecordStream.LENGTH_BYTES) {
                chunk.putInt(record.length).put(record);
            } else {
                rest.add(ByteBuffer.allocate(RecordStream.LENGTH_BYTES).putInt(0, record.length));
                rest.add(ByteBuffer.wrap(record));
                putRest(chunk);
            }
        }
        byte[] array = chunk.array();
        if (chunk.hasRemaining()) array = Arrays.copyOf(array, chunk.position());
        digest.update(array);
        bytes += array.length;
        return Payload.wrap(array);
    }

    private void putRest(ByteBuffer chunk) {
        while (chunk.hasRemaining() && !rest.isEmpty()) {
            ByteBuffer part = rest.element();
            int size = Math.min(chunk.remaining(), part.remaining());
            chunk.put(part.slice().limit(size));
            if (!part.position(part.position() + size).hasRemaining()) rest.remove();
        }
    }

    /** The digest and sizes of the snapshot. Call it once, after the last chunk. */
    public ChunkedSnapshot snapshot(EntryId entryId) {
        String hex = HexFormat.of().formatHex(digest.digest());
        return new ChunkedSnapshot(entryId, hex, bytes, chunkBytes);
    }
}
