package io.ringfence.persistence.internal.snapshot;

import io.ringfence.persistence.internal.codec.EffectsCodec;
import io.ringfence.persistence.internal.codec.SessionCodec;
import io.ringfence.protocol.internal.effects.PendingEffects;
import io.ringfence.protocol.internal.session.Sessions;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.function.LongConsumer;

/**
 * Reads the snapshot in a backup file, whose digest was checked, one record at a time. The iterator
 * throws {@link UncheckedIOException}.
 */
public final class BackupRecords implements Iterator<byte[]> {
    private final DataInputStream in;
    private final LongConsumer progress;
    private long left;

    private BackupRecords(DataInputStream in, long left, LongConsumer progress) {
        this.in = in;
        this.left = left;
        this.progress = progress;
    }

    /**
     * Reads what precedes the state.
     *
     * @param in positioned at the first chunk
     * @param progress receives the size of each part that was read
     */
    public static SnapshotRecords read(
            DataInputStream in, ChunkedSnapshot snapshot, LongConsumer progress)
            throws IOException {
        BackupRecords records = new BackupRecords(in, snapshot.bytes(), progress);
        try {
            int version =
                    RecordStream.readVersion(
                            records::take,
                            why -> new IOException("the backup's snapshot is unreadable: " + why));
            return new SnapshotRecords(
                    version >= 2 ? SessionCodec.decode(records) : Sessions.NONE,
                    version >= 3 ? EffectsCodec.decode(records) : PendingEffects.NONE,
                    records);
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    @Override
    public boolean hasNext() {
        return left > 0;
    }

    @Override
    public byte[] next() {
        if (!hasNext()) throw new NoSuchElementException();
        return take(ByteBuffer.wrap(take(RecordStream.LENGTH_BYTES)).getInt());
    }

    private byte[] take(int size) {
        try {
            if (size < 0 || size > left) throw new IOException("the backup is damaged");
            byte[] bytes = new byte[size];
            in.readFully(bytes);
            left -= size;
            progress.accept(size);
            return bytes;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
