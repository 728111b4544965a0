package io.ringfence.persistence.internal.codec;

import static io.ringfence.api.internal.wire.FieldReader.isInRange;
import static io.ringfence.api.internal.wire.FieldWriter.FIXED_BYTES;
import static io.ringfence.api.internal.wire.FieldWriter.delimitedBytes;

import io.ringfence.api.internal.wire.FieldReader;
import io.ringfence.api.internal.wire.FieldWriter;
import io.ringfence.persistence.proto.Proto;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.InSession;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.log.EntryFormat;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Encodes the usual entries in one pass (ADR 0055): a command without a session, and a decision
 * without effects. Each method returns null for other entries.
 */
final class PlainEntries {
    private PlainEntries() {}

    /** A content qualifies if it has only the fields that {@link #decode} reads. */
    static byte[] encode(Entry entry) {
        if (entry.content() instanceof Content.Command c
                && c.session().isEmpty()
                && c.metadata().isEmpty()) {
            return head(entry, c.payload().size())
                    .bytes(Proto.Entry.COMMAND_FIELD_NUMBER, c.payload())
                    .toByteArray();
        }
        return entry.content() instanceof Content.Decided c
                        && c.refusal().isEmpty()
                        && c.effects().isEmpty()
                        && c.metadata().isEmpty()
                        && c.commandType().isEmpty()
                        && c.changeBytes() == 0
                ? encode(entry, c)
                : null;
    }

    private static byte[] encode(Entry entry, Content.Decided c) {
        int size = c.session().isPresent() ? FieldWriter.SESSION_BYTES : 0;
        for (Payload event : c.events()) size += delimitedBytes(event.size());
        if (c.reply().size() > 0) size += delimitedBytes(c.reply().size());
        FieldWriter out = head(entry, size).message(Proto.Entry.DECIDED_FIELD_NUMBER, size);
        for (Payload event : c.events()) out.bytes(Proto.Decided.EVENTS_FIELD_NUMBER, event);
        if (c.reply().size() > 0) out.bytes(Proto.Decided.REPLY_FIELD_NUMBER, c.reply());
        if (c.session().isPresent()) {
            out.session(Proto.Decided.SESSION_FIELD_NUMBER, c.session().get());
        }
        return out.toByteArray();
    }

    private static FieldWriter head(Entry entry, int contentBytes) {
        return new FieldWriter(3 * FIXED_BYTES + delimitedBytes(contentBytes))
                .fixed(Proto.Entry.EPOCH_FIELD_NUMBER, entry.epoch().value())
                .fixed(Proto.Entry.INDEX_FIELD_NUMBER, entry.index().value())
                .fixed(Proto.Entry.STAMP_MILLIS_FIELD_NUMBER, entry.stampMillis());
    }

    static Entry decode(byte[] bytes, EntryFormat format) {
        FieldReader in = new FieldReader(bytes);
        long epoch = in.fixed(Proto.Entry.EPOCH_FIELD_NUMBER);
        long index = in.fixed(Proto.Entry.INDEX_FIELD_NUMBER);
        long stamp = in.fixed(Proto.Entry.STAMP_MILLIS_FIELD_NUMBER);
        Content content =
                in.hasMessage(Proto.Entry.DECIDED_FIELD_NUMBER)
                        ? decided(in)
                        : new Content.Command(in.bytes(Proto.Entry.COMMAND_FIELD_NUMBER));
        in.expect(isInRange(epoch) && isInRange(index) && isInRange(stamp));
        return in.matched()
                ? Entry.decoded(EntryId.of(epoch, index), stamp, content, format, bytes)
                : null;
    }

    private static Content decided(FieldReader in) {
        int end = in.message(Proto.Entry.DECIDED_FIELD_NUMBER);
        List<Payload> events = events(in);
        Payload reply =
                in.hasMessage(Proto.Decided.REPLY_FIELD_NUMBER)
                        ? in.bytes(Proto.Decided.REPLY_FIELD_NUMBER)
                        : Payload.EMPTY;
        InSession session =
                in.hasMessage(Proto.Decided.SESSION_FIELD_NUMBER)
                        ? in.session(Proto.Decided.SESSION_FIELD_NUMBER)
                        : null;
        in.end(end);
        return new Content.Decided(events, reply, Optional.empty(), Optional.ofNullable(session));
    }

    private static List<Payload> events(FieldReader in) {
        int field = Proto.Decided.EVENTS_FIELD_NUMBER;
        if (!in.hasMessage(field)) return List.of();
        Payload first = in.bytes(field);
        if (!in.hasMessage(field)) return List.of(first);
        List<Payload> all = new ArrayList<>(List.of(first));
        while (in.hasMessage(field)) all.add(in.bytes(field));
        return all;
    }
}
