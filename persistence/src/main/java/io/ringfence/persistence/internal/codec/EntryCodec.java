package io.ringfence.persistence.internal.codec;

import static io.ringfence.persistence.internal.codec.ValueCodec.dataFormat;
import static io.ringfence.persistence.internal.codec.ValueCodec.entryId;
import static io.ringfence.persistence.internal.codec.ValueCodec.incarnation;
import static io.ringfence.persistence.internal.codec.ValueCodec.index;
import static io.ringfence.persistence.internal.codec.ValueCodec.machineVersion;
import static io.ringfence.persistence.internal.codec.ValueCodec.number;
import static io.ringfence.persistence.internal.codec.ValueCodec.proto;
import static io.ringfence.persistence.internal.codec.ValueCodec.replica;
import static io.ringfence.persistence.internal.codec.ValueCodec.term;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.ringfence.persistence.proto.Proto;
import io.ringfence.protocol.EntryId;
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
 * Encodes and decodes log entries. The leader that appends an entry encodes it once. The same bytes
 * are replicated, persisted and sent to later leaders, so fields that only a newer version knows
 * are preserved.
 */
public final class EntryCodec {
    private static final String FORMAT = "Entry";

    private static final EntryFormat ENTRIES =
            new EntryFormat() {
                @Override
                public byte[] encode(Entry entry) {
                    return serialize(entry);
                }

                @Override
                public Entry decode(byte[] bytes) {
                    return EntryCodec.decode(bytes);
                }
            };

    private EntryCodec() {}

    /** The encoded entry. The entry caches the array, so do not modify it. */
    public static byte[] encode(Entry entry) {
        return entry.encoded(ENTRIES);
    }

    /** Takes ownership of {@code bytes}: the entry keeps them, and its payload is a slice. */
    public static Entry decode(byte[] bytes) {
        Entry plain = PlainEntries.decode(bytes, ENTRIES);
        if (plain != null) return plain;
        return RecordDecoder.decode(FORMAT, Proto.Entry.parser(), bytes, 0, p -> value(p, bytes));
    }

    public static List<ByteString> encodeAll(List<Entry> entries) {
        List<ByteString> all = new ArrayList<>(entries.size());
        for (Entry e : entries) all.add(UnsafeByteOperations.unsafeWrap(encode(e)));
        return all;
    }

    /** Decodes a batch, copying each entry's bytes. Throws unless the entries are consecutive. */
    static List<Entry> decodeAll(EntryId previous, List<ByteString> batch) {
        List<Entry> entries = new ArrayList<>(batch.size());
        EntryId last = previous;
        long stampMillis = 0;
        for (ByteString bytes : batch) {
            Entry entry = decode(bytes.toByteArray());
            checkFollows(last, stampMillis, entry);
            last = entry.id();
            stampMillis = entry.stampMillis();
            entries.add(entry);
        }
        return entries;
    }

    private static void checkFollows(EntryId last, long stampMillis, Entry entry) {
        boolean next = entry.index().equals(last.index().next());
        boolean earlier = entry.isEarlierThan(stampMillis);
        if (!next || entry.epoch().isBefore(last.epoch()) || earlier) {
            throw new IllegalArgumentException(
                    "entry " + entry.id() + " does not follow " + last + ", stamp " + stampMillis);
        }
    }

    private static byte[] serialize(Entry entry) {
        byte[] plain = PlainEntries.encode(entry);
        if (plain != null) return plain;
        Proto.Entry.Builder record =
                Proto.Entry.newBuilder()
                        .setEpoch(entry.epoch().value())
                        .setIndex(entry.index().value())
                        .setStampMillis(entry.stampMillis());
        return content(record, entry.content()).build().toByteArray();
    }

    private static Proto.Entry.Builder content(Proto.Entry.Builder record, Content content) {
        if (content instanceof Content.NoOp) {
            return record.setNoOp(Proto.NoOp.getDefaultInstance());
        }
        if (content instanceof Content.Command c) {
            record.addAllMetadata(c.metadata().pairs());
            if (c.session().isEmpty()) {
                return record.setCommand(UnsafeByteOperations.unsafeWrap(c.payload().buffer()));
            }
            return record.setSessionCommand(
                    SessionCodec.record(c.payload(), c.session().orElseThrow()));
        }
        if (content instanceof Content.OpenSession c) {
            return record.setOpenSession(
                    Proto.OpenSession.newBuilder()
                            .setLimits(SessionCodec.record(c.limits()))
                            .setTakesRoom(c.evictsIdle()));
        }
        if (content instanceof Content.CloseSession c) {
            return record.setCloseSession(
                    Proto.CloseSession.newBuilder().setSession(proto(c.session())));
        }
        if (content instanceof Content.SnapshotMarker c) {
            if (!c.purges()) return record.setMark(Proto.Mark.getDefaultInstance());
            return record.setPurge(Proto.Purge.newBuilder().setUpTo(c.purgesUpTo().value()));
        }
        if (content instanceof Content.ClockStep c) {
            return record.setClockStep(Proto.ClockStep.newBuilder().setMillis(c.millis()));
        }
        if (content instanceof Content.Readmitted c) {
            return record.setReadmitted(
                    Proto.Readmitted.newBuilder()
                            .setReplica(c.replica().name())
                            .setIncarnation(proto(c.incarnation())));
        }
        if (content instanceof Content.MembersChanged c) {
            return record.setMembersChanged(MembersCodec.record(c.members()));
        }
        if (content instanceof Content.Decided c) {
            record.addAllMetadata(c.metadata().pairs()).setCommandType(c.commandType());
            record.setChangeBytes(c.changeBytes());
            if (c.effects().isEmpty()) return record.setDecided(decided(c));
            return record.setDecidedWithEffects(
                    Proto.DecidedWithEffects.newBuilder()
                            .setDecided(decided(c))
                            .setEffects(EffectsCodec.record(c.effects())));
        }
        if (content instanceof Content.VersionRaised c) {
            if (c.format() == 0) return record.setVersionRaised(machineVersion(c.version()));
            Proto.FormatRaised.Builder raised =
                    Proto.FormatRaised.newBuilder()
                            .setVersion(machineVersion(c.version()))
                            .setFormat(dataFormat(c.format()))
                            .setReorders(c.reorders());
            ShapeCodec.record(c.shape()).ifPresent(raised::setShape);
            return record.setFormatRaised(raised);
        }
        throw new AssertionError("no codec for " + content);
    }

    private static Proto.Decided decided(Content.Decided c) {
        Proto.Decided.Builder record =
                Proto.Decided.newBuilder()
                        .setReply(UnsafeByteOperations.unsafeWrap(c.reply().buffer()));
        for (Payload event : c.events()) {
            record.addEvents(UnsafeByteOperations.unsafeWrap(event.buffer()));
        }
        c.refusal().ifPresent(record::setRefusal);
        if (!c.feed().isEmpty()) record.setFeed(FeedCodec.record(c.feed()));
        c.session().ifPresent(session -> record.setSession(SessionCodec.record(session)));
        return record.build();
    }

    private static Content decided(Proto.Entry entry, Proto.Decided p, EntryEffects effects) {
        return new Content.Decided(
                p.getEventsList().stream().map(ArraySlice::of).toList(),
                ArraySlice.of(p.getReply()),
                p.hasRefusal() ? Optional.of(p.getRefusal()) : Optional.empty(),
                p.hasSession()
                        ? Optional.of(SessionCodec.session(p.getSession()))
                        : Optional.empty(),
                effects,
                metadata(entry),
                entry.getCommandType(),
                entry.getChangeBytes(),
                p.hasFeed() ? FeedCodec.change(p.getFeed()) : FeedChange.NONE);
    }

    private static Metadata metadata(Proto.Entry p) {
        return Metadata.ofPairs(p.getMetadataList());
    }

    private static Entry value(Proto.Entry p, byte[] bytes) {
        EntryId id =
                new EntryId(
                        term(p.hasEpoch(), p.getEpoch(), "entry's epoch"),
                        index(p.hasIndex(), p.getIndex(), "entry's index"));
        long stamp = number(p.hasStampMillis(), p.getStampMillis(), "entry's stamp");
        return Entry.decoded(id, stamp, content(p), ENTRIES, bytes);
    }

    private static Content content(Proto.Entry p) {
        return switch (p.getContentCase()) {
            case NO_OP -> new Content.NoOp();
            case COMMAND ->
                    new Content.Command(
                            ArraySlice.of(p.getCommand()), Optional.empty(), metadata(p));
            case READMITTED -> {
                Proto.Readmitted r = p.getReadmitted();
                yield new Content.Readmitted(
                        replica(r.hasReplica(), r.getReplica(), "readmitted replica"),
                        incarnation(r.hasIncarnation(), r.getIncarnation(), "incarnation"));
            }
            case SESSION_COMMAND -> SessionCodec.command(p.getSessionCommand(), metadata(p));
            case OPEN_SESSION -> {
                Proto.OpenSession o = p.getOpenSession();
                yield new Content.OpenSession(
                        SessionCodec.limits(o.hasLimits(), o.getLimits()), o.getTakesRoom());
            }
            case CLOSE_SESSION -> {
                Proto.CloseSession c = p.getCloseSession();
                yield new Content.CloseSession(
                        entryId(c.hasSession(), c.getSession(), "session that is closed"));
            }
            case MEMBERS_CHANGED ->
                    new Content.MembersChanged(MembersCodec.members(true, p.getMembersChanged()));
            case MARK -> new Content.SnapshotMarker();
            case PURGE -> {
                Proto.Purge purge = p.getPurge();
                yield new Content.SnapshotMarker(
                        index(purge.hasUpTo(), purge.getUpTo(), "purged index"));
            }
            case CLOCK_STEP -> {
                Proto.ClockStep s = p.getClockStep();
                yield new Content.ClockStep(number(s.hasMillis(), s.getMillis(), "clock step"));
            }
            case DECIDED -> decided(p, p.getDecided(), EntryEffects.NONE);
            case DECIDED_WITH_EFFECTS -> {
                Proto.DecidedWithEffects d = p.getDecidedWithEffects();
                yield decided(p, d.getDecided(), EffectsCodec.effects(d.getEffects()));
            }
            case VERSION_RAISED ->
                    new Content.VersionRaised(machineVersion(true, p.getVersionRaised()));
            case FORMAT_RAISED -> {
                Proto.FormatRaised f = p.getFormatRaised();
                yield new Content.VersionRaised(
                        machineVersion(true, f.getVersion()),
                        dataFormat(true, f.getFormat()),
                        f.getReorders(),
                        ShapeCodec.shape(f.getShape()));
            }
            case CONTENT_NOT_SET ->
                    throw new IllegalArgumentException(
                            "the entry's content is of no kind known here");
        };
    }
}
