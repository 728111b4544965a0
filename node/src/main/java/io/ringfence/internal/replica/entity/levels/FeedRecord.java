package io.ringfence.internal.replica.entity.levels;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.effects.EventId;
import io.ringfence.protocol.internal.effects.Metadata;
import io.ringfence.protocol.internal.effects.OutboxEvent;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * A record of a stream of the feed (ADR 0092). In a segment its key is its id: the epoch and the
 * index in eight bytes each, and the position in four. Its value has the ordinal, the offset and
 * the time as varints, the origin, the key of another first id, the metadata, and then the body.
 *
 * @param event has the body: an event of an entity, or the entry of a decision for a history
 * @param ordinal how many records its stream has had before it
 * @param offset about how many bytes those have taken
 */
public record FeedRecord(OutboxEvent event, long ordinal, long offset) {
    private static final int KEY_BYTES = 2 * Long.BYTES + Integer.BYTES;

    /** A bound on a value without its metadata and its body. */
    private static final int HEAD_BYTES_MAX = 5 * 10 + Long.BYTES + KEY_BYTES;

    public EventId id() {
        return event.id();
    }

    public static byte[] key(EventId id) {
        return ByteBuffer.allocate(KEY_BYTES)
                .putLong(id.entry().epoch().value())
                .putLong(id.entry().index().value())
                .putInt(id.position())
                .array();
    }

    public static EventId idOf(byte[] key) {
        ByteBuffer in = ByteBuffer.wrap(key);
        return new EventId(EntryId.of(in.getLong(), in.getLong()), in.getInt());
    }

    byte[] value() {
        List<String> metadata = event.metadata().pairs();
        Payload body = event.event();
        byte[] value = new byte[HEAD_BYTES_MAX + event.metadata().sizeBytes() + body.size()];
        CodedOutputStream out = CodedOutputStream.newInstance(value);
        try {
            out.writeUInt64NoTag(ordinal);
            out.writeUInt64NoTag(offset);
            out.writeUInt64NoTag(event.firstStampMillis());
            out.writeFixed64NoTag(event.origin());
            out.writeByteArrayNoTag(
                    event.firstId().equals(id()) ? Level.START : key(event.firstId()));
            out.writeUInt32NoTag(metadata.size());
            for (String each : metadata) out.writeStringNoTag(each);
        } catch (IOException e) {
            throw new AssertionError("the array is large enough", e);
        }
        body.copyTo(value, out.getTotalBytesWritten());
        return Arrays.copyOf(value, out.getTotalBytesWritten() + body.size());
    }

    /** The record at which the cursor is. */
    static FeedRecord read(Cursor entry) {
        EventId id = idOf(entry.key());
        byte[] value = entry.value();
        CodedInputStream in = CodedInputStream.newInstance(value);
        try {
            long ordinal = in.readUInt64();
            long offset = in.readUInt64();
            long stampMillis = in.readUInt64();
            long origin = in.readFixed64();
            byte[] first = in.readByteArray();
            List<String> pairs = new ArrayList<>();
            for (int left = in.readUInt32(); left > 0; left--) pairs.add(in.readString());
            int at = in.getTotalBytesRead();
            return new FeedRecord(
                    new OutboxEvent(
                            id,
                            stampMillis,
                            Payload.slice(value, at, value.length - at),
                            origin,
                            Metadata.ofPairs(pairs),
                            first.length == 0 ? id : idOf(first),
                            stampMillis),
                    ordinal,
                    offset);
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    "the record " + id + " of the feed is incomplete", e);
        }
    }
}
