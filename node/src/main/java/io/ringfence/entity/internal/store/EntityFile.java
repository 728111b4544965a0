package io.ringfence.entity.internal.store;

import io.ringfence.persistence.ChunkedSnapshot;
import java.io.Closeable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * A copy of a snapshot's bytes, followed by an index of its pages. Only the index is in the heap.
 * Thread-safe. Reads block, and throw {@link IOException} for any damage.
 *
 * <p>The index has the offset, length, checksum, key length and first key of each page. The trailer
 * has the count of changes, the number of pages, the checksum of the snapshot's bytes, and a
 * checksum of the file's name, the index and the trailer. All checksums are CRC-32C.
 */
final class EntityFile implements Closeable {
    static final int TRAILER_BYTES = Long.BYTES + 3 * Integer.BYTES;
    private static final int READERS = 4;
    private static final int LENGTH_AT = Long.BYTES;
    private static final int CHECKSUM_AT = LENGTH_AT + Integer.BYTES;
    private static final int KEY_LENGTH_AT = CHECKSUM_AT + Integer.BYTES;
    private static final int KEY_AT = KEY_LENGTH_AT + Integer.BYTES;

    /**
     * Not a channel, which an interrupted thread would close for all others. Used under its lock.
     */
    private static final class Reader {
        private final RandomAccessFile file;
        private final byte[] buffer = new byte[8 << 10];

        Reader(Path path) throws IOException {
            this.file = new RandomAccessFile(path.toFile(), "r");
        }

        synchronized byte[] read(long offset, byte[] into, int length) throws IOException {
            file.seek(offset);
            file.readFully(into, 0, length);
            return into;
        }

        synchronized void close() throws IOException {
            file.close();
        }
    }

    private final ChunkedSnapshot snapshot;
    private final List<Reader> readers = new ArrayList<>();
    private final ByteBuffer index;
    private final long count;
    private final int checksum;

    /** Where each page is in the index. */
    private final int[] rows;

    /** Reads only the index. */
    EntityFile(Path path, ChunkedSnapshot snapshot) throws IOException {
        this.snapshot = snapshot;
        try {
            while (readers.size() < READERS) readers.add(new Reader(path));
            this.index = readIndex(path);
        } catch (IOException e) {
            close();
            throw e;
        }
        this.count = index.position(index.limit() - TRAILER_BYTES).getLong();
        this.rows = new int[index.getInt()];
        this.checksum = index.getInt();
        for (int page = 1; page < rows.length; page++) rows[page] = keyEnd(rows[page - 1]);
    }

    private ByteBuffer readIndex(Path path) throws IOException {
        Reader reader = readers.get(0);
        long length = reader.file.length() - snapshot.bytes();
        long lengthMax = Math.min(Integer.MAX_VALUE, Runtime.getRuntime().maxMemory() / 2);
        if (length < TRAILER_BYTES || length > lengthMax) throw new IOException("wrong file size");
        byte[] bytes = reader.read(snapshot.bytes(), new byte[(int) length], (int) length);
        int checked = bytes.length - Integer.BYTES;
        CRC32C crc = indexChecksum(path);
        crc.update(bytes, 0, checked);
        ByteBuffer read = ByteBuffer.wrap(bytes);
        if (read.getInt(checked) == (int) crc.getValue()) return read;
        throw new IOException("wrong checksum of the index");
    }

    /** Includes the name, so that the file of another snapshot does not pass. */
    static CRC32C indexChecksum(Path path) {
        CRC32C crc = new CRC32C();
        crc.update(EntityPages.key(path.getFileName().toString()));
        return crc;
    }

    static int checksum(byte[] bytes, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, length);
        return (int) crc.getValue();
    }

    private int keyEnd(int row) {
        return row + KEY_AT + index.getInt(row + KEY_LENGTH_AT);
    }

    ChunkedSnapshot snapshot() {
        return snapshot;
    }

    long count() {
        return count;
    }

    int pages() {
        return rows.length;
    }

    /** The last page whose first key is not after that key; -1 if there is none. */
    @SuppressWarnings("ByteBufferBackingArray") // the index wraps a whole array
    int pageOf(byte[] key) {
        int low = 0;
        int high = rows.length - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int row = rows[middle];
            int order =
                    Arrays.compareUnsigned(
                            index.array(), row + KEY_AT, keyEnd(row), key, 0, key.length);
            if (order <= 0) low = middle + 1;
            else high = middle - 1;
        }
        return high;
    }

    /** Null if there is no such entity. */
    byte[] get(String id) throws IOException {
        byte[] key = EntityPages.key(id);
        int page = pageOf(key);
        if (page < 0) return null;
        int length = length(page);
        Reader reader = readers.get(page % READERS);
        synchronized (reader) {
            byte[] into = length <= reader.buffer.length ? reader.buffer : new byte[length];
            return EntityPages.find(read(reader, page, into), length, key);
        }
    }

    /** Scans use one reader, so that the operating system reads ahead for them. */
    byte[] page(int number) throws IOException {
        return read(readers.get(0), number, new byte[length(number)]);
    }

    private int length(int page) {
        return index.getInt(rows[page] + LENGTH_AT);
    }

    private byte[] read(Reader reader, int page, byte[] into) throws IOException {
        reader.read(index.getLong(rows[page]), into, length(page));
        if (checksum(into, length(page)) == index.getInt(rows[page] + CHECKSUM_AT)) return into;
        throw new IOException("wrong checksum of page " + page);
    }

    /** A chunk of the snapshot. Only {@link #verify} checks it. */
    byte[] chunk(int number) throws IOException {
        int size = snapshot.sizeOf(number);
        return readers.get(0).read((long) number * snapshot.chunkBytes(), new byte[size], size);
    }

    /** Reads the whole file. */
    void verify() throws IOException {
        CRC32C crc = new CRC32C();
        for (int number = 0; number < snapshot.chunks(); number++) crc.update(chunk(number));
        if ((int) crc.getValue() != checksum) throw new IOException("wrong checksum");
    }

    @Override
    public void close() throws IOException {
        for (Reader reader : readers) reader.close();
    }
}
