package io.ringfence.protocol.internal.log;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.effects.Metadata;
import java.util.Objects;

/**
 * An entry of the log: its id, its content, and the replicated time when the leader appended it.
 * Immutable. The encoded form is kept, so that it is encoded once for the network and the journal.
 */
public final class Entry {
    /** A larger payload is shared with the encoded form, so that it is in memory only once. */
    private static final int COPIED_BYTES_MAX = 1_024;

    private final EntryId id;
    private final long stampMillis;
    // Harmless races: any thread may encode the same bytes, and decode an equal content from them.
    private Content content;
    private int sizeBytes;
    private EntryFormat format;
    private volatile byte[] encoded;

    /** The bytes of the segment that ends with this entry, which a leader and its replica share. */
    Segment.Packed packed;

    // Written by the leader's thread before it publishes the entry.
    private Object decodedContent;

    private Entry(EntryId id, long stampMillis, Content content) {
        if (id.index().value() == 0 || stampMillis < 0) {
            throw new IllegalArgumentException("no entry: id " + id + ", stamp " + stampMillis);
        }
        this.id = id;
        this.stampMillis = stampMillis;
        this.content = Objects.requireNonNull(content);
    }

    public static Entry of(EntryId id, long stampMillis, Content content) {
        return new Entry(id, stampMillis, content);
    }

    /** An entry read from bytes, which it keeps. */
    public static Entry decoded(
            EntryId id, long stampMillis, Content content, EntryFormat format, byte[] encoded) {
        Entry entry = new Entry(id, stampMillis, content);
        entry.format = format;
        entry.encoded = encoded;
        return entry;
    }

    /** The encoded form, which is made at most once per thread; never written to. */
    public byte[] encoded(EntryFormat by) {
        byte[] bytes = encoded;
        if (bytes == null) {
            bytes = by.encode(this);
            if (bytes.length > COPIED_BYTES_MAX) content = by.decode(bytes).content;
            format = by;
            encoded = bytes;
        }
        return bytes;
    }

    /** Shares a small payload with the encoded form too, in an entry that stays an object. */
    void share() {
        byte[] bytes = encoded;
        if (bytes != null && bytes.length <= COPIED_BYTES_MAX) {
            content = format.decode(bytes).content;
        }
    }

    /** Null while the entry has not been encoded. */
    EntryFormat format() {
        return encoded == null ? null : format;
    }

    /** Attaches the leader's decoded content, so the local replica need not decode it again. */
    public Entry attachDecoded(Object value) {
        decodedContent = value;
        return this;
    }

    /** Returns and clears the value from {@link #attachDecoded}; null on other nodes. */
    public Object takeDecoded() {
        Object value = decodedContent;
        decodedContent = null;
        return value;
    }

    public EntryId id() {
        return id;
    }

    public Index index() {
        return id.index();
    }

    public Term epoch() {
        return id.epoch();
    }

    /** Milliseconds since the Unix epoch on the replicated clock; never decreases along a log. */
    public long stampMillis() {
        return stampMillis;
    }

    /** The part of the time since the previous entry that is a step; 0 for most entries. */
    public long stepMillis() {
        return content instanceof Content.ClockStep step ? step.millis() : 0;
    }

    /** Whether the stamp or steady time would fall if this entry followed one with that stamp. */
    public boolean isEarlierThan(long previousStampMillis) {
        return stampMillis - stepMillis() < previousStampMillis;
    }

    public Content content() {
        return content;
    }

    /** The metadata of the entry's command, if it has one. */
    public Metadata metadata() {
        if (content instanceof Content.Decided c) return c.metadata();
        return content instanceof Content.Command c ? c.metadata() : Metadata.NONE;
    }

    /**
     * An upper bound on the bytes that this entry takes in a batch, and on those of its changes
     * (ADR 0063). It depends only on replicated data, and the formula must never change for an
     * existing entry, because it determines where snapshots are taken.
     */
    public int sizeBytes() {
        if (sizeBytes == 0) sizeBytes = computeSizeBytes();
        return sizeBytes;
    }

    private int computeSizeBytes() {
        if (content instanceof Content.Command c) {
            return 64
                    + c.payload().size()
                    + (c.session().isPresent() ? 64 : 0)
                    + c.metadata().sizeBytes();
        }
        if (content instanceof Content.Decided c) {
            int bytes = 64 + c.reply().size() + (c.session().isPresent() ? 64 : 0);
            for (Payload event : c.events()) bytes += 16 + event.size();
            bytes += c.effects().sizeBytes() + c.metadata().sizeBytes() + c.feed().sizeBytes();
            if (!c.commandType().isEmpty()) bytes += 8 + 3 * c.commandType().length();
            // At most three bytes of UTF-8 for a char.
            bytes += c.refusal().map(why -> 3 * why.length()).orElse(0);
            return Math.max(bytes, c.changeBytes());
        }
        if (content instanceof Content.MembersChanged c) {
            Members m = c.members();
            return 64 + 256 * (m.voters().size() + m.before().size() + m.learners().size());
        }
        if (content instanceof Content.VersionRaised c) return 64 + 256 + c.shape().sizeBytes();
        return 64 + 256;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Entry that
                && id.equals(that.id)
                && stampMillis == that.stampMillis
                && content.equals(that.content);
    }

    @Override
    public int hashCode() {
        return Objects.hash(id, stampMillis, content);
    }

    @Override
    public String toString() {
        return LogLines.entry(this);
    }
}
