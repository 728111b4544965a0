package io.ringfence.persistence.snapshot;

import io.ringfence.persistence.codec.EffectsCodec;
import io.ringfence.persistence.codec.SessionCodec;
import io.ringfence.protocol.effects.PendingEffects;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.Iterator;
import java.util.stream.Stream;

/** Reads what precedes the state in the snapshot of a backup, whose digest was checked. */
public final class SnapshotHead {
    private SnapshotHead() {}

    /**
     * The timers and the outboxes.
     *
     * @param in positioned at the first chunk
     */
    public static PendingEffects effects(DataInputStream in) throws IOException {
        byte[] header = RecordStream.bytes(RecordStream.HEADER_WITH_EFFECTS);
        if (!Arrays.equals(header, in.readNBytes(header.length))) return PendingEffects.NONE;
        Iterator<byte[]> records = Stream.generate(() -> next(in)).iterator();
        try {
            SessionCodec.decode(records);
            return EffectsCodec.decode(records);
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    private static byte[] next(DataInputStream in) {
        try {
            return in.readNBytes(in.readInt());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
