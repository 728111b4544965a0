package io.ringfence.entity.internal.store;

import io.ringfence.persistence.snapshot.SnapshotReader;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;

/**
 * Copies a stored snapshot into an {@link EntityFile}. The index is written last, after the digest
 * has matched, so a file that a crash has left incomplete cannot be opened. An existing file is
 * overwritten in place: its repair needs no free space, and its intact pages stay readable.
 */
final class EntityFileWriter {
    /** The journal's next flush may have to wait for this much. */
    private static final long UNFLUSHED_BYTES_MAX = 8 << 20;

    private final RandomAccessFile file;
    private final CRC32C checksum = new CRC32C();
    private byte[] buffer = new byte[0];
    private long unflushedBytes;

    private EntityFileWriter(RandomAccessFile file) {
        this.file = file;
    }

    /**
     * @param reader at the start of the snapshot
     * @param head reads what precedes the state
     */
    static void write(
            Path path,
            SnapshotReader reader,
            Consumer<SnapshotReader> head,
            BooleanSupplier cancelled)
            throws IOException {
        boolean discard = !Files.exists(path);
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
            EntityFileWriter writer = new EntityFileWriter(file);
            reader.copyTo(writer::append);
            head.accept(reader);
            writer.copyPages(reader, EntityFile.indexChecksum(path), cancelled);
            file.setLength(file.getFilePointer());
            file.getFD().sync();
            discard = false;
        } catch (UncheckedIOException e) {
            throw e.getCause();
        } finally {
            if (discard) Files.deleteIfExists(path);
        }
    }

    private void copyPages(SnapshotReader reader, CRC32C crc, BooleanSupplier cancelled)
            throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream index = new DataOutputStream(new CheckedOutputStream(bytes, crc));
        long count = EntityPages.count(reader);
        int pages = 0;
        byte[] previous = null;
        for (; reader.hasNext(); pages++) {
            if (cancelled.getAsBoolean()) throw new CancellationException();
            byte[] page = reader.next();
            byte[] key = EntityPages.firstKey(page);
            if (Arrays.compareUnsigned(previous, key) >= 0) {
                throw new IllegalArgumentException("page " + pages + " is out of order");
            }
            previous = key;
            index.writeLong(reader.position() - page.length);
            index.writeInt(page.length);
            index.writeInt(EntityFile.checksum(page, page.length));
            index.writeInt(key.length);
            index.write(key);
        }
        index.writeLong(count);
        index.writeInt(pages);
        index.writeInt((int) checksum.getValue());
        index.writeInt((int) crc.getValue());
        file.write(bytes.toByteArray());
    }

    private void append(ByteBuffer chunk) {
        int length = chunk.remaining();
        if (buffer.length < length) buffer = new byte[length];
        chunk.get(buffer, 0, length);
        checksum.update(buffer, 0, length);
        try {
            file.write(buffer, 0, length);
            unflushedBytes += length;
            if (unflushedBytes < UNFLUSHED_BYTES_MAX) return;
            file.getFD().sync();
            unflushedBytes = 0;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
