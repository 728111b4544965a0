package io.ringfence.persistence.internal.snapshot;

import io.ringfence.persistence.StartupException;
import io.ringfence.persistence.internal.codec.CorruptRecord;
import io.ringfence.persistence.internal.codec.RingfenceSerializer;
import io.ringfence.protocol.internal.Founding;
import io.ringfence.protocol.internal.log.Snapshot;
import io.ringfence.protocol.internal.replica.Event;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/**
 * The header of a backup file, which identifies the group and the snapshot. Only the snapshot's
 * chunks follow, in order; the snapshot id contains their digest. Format: the line {@code ringfence
 * backup 1}, then these length-prefixed fields: the group name, and the manifest and bytes of two
 * events, encoded as in the journal.
 */
public record BackupHeader(String group, Founding founding, Snapshot snapshot) {
    private static final String MAGIC = "ringfence backup 1\n";

    /** The chunks of segments follow those of the snapshot's head (ADR 0009). */
    private static final String MAGIC_OF_SEGMENTS = "ringfence backup 2\n";

    private static final int BYTES_MAX = 1 << 20;
    private static final RingfenceSerializer EVENTS = new RingfenceSerializer();

    public byte[] encode() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeBytes(snapshot.segmented() ? MAGIC_OF_SEGMENTS : MAGIC);
            out.writeUTF(group);
            write(out, new Event.GroupFounded(founding));
            write(out, new Event.SnapshotInstalled(snapshot));
        } catch (IOException e) {
            throw new UncheckedIOException("writing to a byte array failed", e);
        }
        return bytes.toByteArray();
    }

    private static void write(DataOutputStream out, Event event) throws IOException {
        byte[] bytes = EVENTS.toBinary(event);
        out.writeUTF(EVENTS.manifest(event));
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    /**
     * Reads the header, and leaves the stream at the first chunk.
     *
     * @throws StartupException if the input is not a backup, is damaged, or has a newer format
     */
    public static BackupHeader read(DataInputStream in) throws IOException {
        String magic = new String(in.readNBytes(MAGIC.length()), StandardCharsets.US_ASCII);
        if (!magic.equals(MAGIC) && !magic.equals(MAGIC_OF_SEGMENTS)) {
            throw new StartupException("this file is not a backup that this version can read");
        }
        try {
            String group = in.readUTF();
            if (event(in) instanceof Event.GroupFounded founded
                    && event(in) instanceof Event.SnapshotInstalled installed) {
                return new BackupHeader(group, founded.founding(), installed.snapshot());
            }
            throw new StartupException(
                    "the backup is damaged: its header contains unexpected events");
        } catch (EOFException | CorruptRecord e) {
            throw new StartupException("the backup is damaged: " + e.getMessage(), e);
        }
    }

    private static Object event(DataInputStream in) throws IOException {
        String manifest = in.readUTF();
        int length = in.readInt();
        if (length < 0 || length > BYTES_MAX) {
            throw new StartupException("the backup is damaged: no event has " + length + " bytes");
        }
        byte[] bytes = new byte[length];
        in.readFully(bytes);
        return EVENTS.fromBinary(bytes, manifest);
    }

    /** The id, size and digest of the chunks that follow, without those of segments. */
    public ChunkedSnapshot chunks() {
        return ChunkNames.of(snapshot.id());
    }
}
