package io.ringfence.persistence.internal.codec;

import static io.ringfence.api.internal.wire.FieldReader.isInRange;
import static io.ringfence.api.internal.wire.FieldWriter.FIXED_BYTES;
import static io.ringfence.api.internal.wire.FieldWriter.delimitedBytes;
import static io.ringfence.api.internal.wire.FieldWriter.varintBytes;

import io.ringfence.api.internal.wire.FieldReader;
import io.ringfence.api.internal.wire.FieldWriter;
import io.ringfence.persistence.proto.Proto;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.InSession;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.effects.EntryEffects;
import io.ringfence.protocol.internal.effects.FeedChange;
import io.ringfence.protocol.internal.effects.Metadata;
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
                        && isPlain(c.feed())
                ? encode(entry, c)
                : null;
    }

    private static boolean isPlain(FeedChange feed) {
        return feed.isEmpty()
                || (feed.subscribed().isEmpty() && feed.absent().isEmpty() && feed.origin() != 0);
    }

    private static byte[] encode(Entry entry, Content.Decided c) {
        int feedBytes = sizeOf(c.feed());
        int size = c.session().isPresent() ? FieldWriter.SESSION_BYTES : 0;
        for (Payload event : c.events()) size += delimitedBytes(event.size());
        if (c.reply().size() > 0) size += delimitedBytes(c.reply().size());
        if (feedBytes > 0) size += delimitedBytes(feedBytes);
        FieldWriter out = head(entry, size).message(Proto.Entry.DECIDED_FIELD_NUMBER, size);
        for (Payload event : c.events()) out.bytes(Proto.Decided.EVENTS_FIELD_NUMBER, event);
        if (c.reply().size() > 0) out.bytes(Proto.Decided.REPLY_FIELD_NUMBER, c.reply());
        if (c.session().isPresent()) {
            out.session(Proto.Decided.SESSION_FIELD_NUMBER, c.session().get());
        }
        if (feedBytes > 0) write(out.message(Proto.Decided.FEED_FIELD_NUMBER, feedBytes), c.feed());
        return out.toByteArray();
    }

    private static int sizeOf(FeedChange feed) {
        if (feed.isEmpty()) return 0;
        int size = FIXED_BYTES;
        for (FeedChange.Append each : feed.appended()) size += delimitedBytes(sizeOf(each));
        return size;
    }

    private static int sizeOf(FeedChange.Append append) {
        return varintBytes(append.stream())
                + varintBytes(append.ordinal())
                + varintBytes(append.offset())
                + varintBytes(append.records())
                + varintBytes(append.bytes());
    }

    private static void write(FieldWriter out, FeedChange feed) {
        out.fixed(Proto.FeedChange.ORIGIN_FIELD_NUMBER, feed.origin());
        for (FeedChange.Append each : feed.appended()) {
            out.message(Proto.FeedChange.APPENDED_FIELD_NUMBER, sizeOf(each))
                    .varint(Proto.FeedAppend.STREAM_FIELD_NUMBER, each.stream())
                    .varint(Proto.FeedAppend.ORDINAL_FIELD_NUMBER, each.ordinal())
                    .varint(Proto.FeedAppend.OFFSET_FIELD_NUMBER, each.offset())
                    .varint(Proto.FeedAppend.RECORDS_FIELD_NUMBER, each.records())
                    .varint(Proto.FeedAppend.BYTES_FIELD_NUMBER, each.bytes());
        }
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
        FeedChange feed =
                in.hasMessage(Proto.Decided.FEED_FIELD_NUMBER) ? feed(in) : FeedChange.NONE;
        in.end(end);
        return new Content.Decided(
                events,
                reply,
                Optional.empty(),
                Optional.ofNullable(session),
                EntryEffects.NONE,
                Metadata.NONE,
                "",
                0,
                feed);
    }

    private static FeedChange feed(FieldReader in) {
        int end = in.message(Proto.Decided.FEED_FIELD_NUMBER);
        long origin = in.fixed(Proto.FeedChange.ORIGIN_FIELD_NUMBER);
        List<FeedChange.Append> appended = new ArrayList<>(2);

        while (in.hasMessage(Proto.FeedChange.APPENDED_FIELD_NUMBER)) {
            int appendEnd = in.message(Proto.FeedChange.APPENDED_FIELD_NUMBER);
            long stream = in.varint(Proto.FeedAppend.STREAM_FIELD_NUMBER);
            long ordinal = in.varint(Proto.FeedAppend.ORDINAL_FIELD_NUMBER);
            long offset = in.varint(Proto.FeedAppend.OFFSET_FIELD_NUMBER);
            long records = in.varint(Proto.FeedAppend.RECORDS_FIELD_NUMBER);
            long bytes = in.varint(Proto.FeedAppend.BYTES_FIELD_NUMBER);
            in.end(appendEnd);
            boolean valid = records > 0 && (stream | records | bytes) <= Integer.MAX_VALUE;
            in.expect(valid);
            if (!valid) break;
            appended.add(
                    new FeedChange.Append(
                            (int) stream, ordinal, offset, (int) records, (int) bytes));
        }
        in.end(end);
        return new FeedChange(List.of(), origin, appended);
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
