package io.ringfence.internal.replica.entity;

import io.ringfence.entity.internal.encoding.EntityIds;
import io.ringfence.internal.replica.entity.levels.FeedRecord;
import io.ringfence.persistence.internal.codec.EntryCodec;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.effects.EntryEffects;
import io.ringfence.protocol.internal.effects.Envelope;
import io.ringfence.protocol.internal.effects.EventId;
import io.ringfence.protocol.internal.effects.FeedChange;
import io.ringfence.protocol.internal.effects.FeedStream;
import io.ringfence.protocol.internal.effects.Metadata;
import io.ringfence.protocol.internal.effects.OutboxEvent;
import io.ringfence.protocol.internal.effects.Streams;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.session.FeedRules;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The records that the entries of entities add to the feed (ADR 0092). The body of a record is an
 * {@link EntityEvent} without its state. In a history it is the entry, without its session, and
 * with only its {@link KeptOutcome}. Replicas compare the results, so they are part of the data
 * format.
 */
public final class FeedEntries {
    /**
     * About what a record takes in a segment besides its entity's id, its metadata and its event.
     */
    private static final int RECORD_BYTES = 56;

    private static final int DECISION_BYTES = 96;

    private FeedEntries() {}

    /** See {@code Decider.sourceOf}. */
    static Optional<FeedRules.Source> sourceOf(Content.Decided content, List<EntityEvent> events) {
        if (content.events().isEmpty()) {
            // A held message is decided later, by an entry of its own.
            if (Envelope.heldFor(content.metadata()).isPresent()) return Optional.empty();
            return EntityEvent.deciderOf(content)
                    .map(
                            id ->
                                    new FeedRules.Source(
                                            EntityIds.kind(id),
                                            0,
                                            0,
                                            decisionBytes(content, false)));
        }
        EntityEvent first = events.get(0);
        int eventBytes = 0;
        for (int i = 0; i < events.size(); i++) {
            eventBytes +=
                    RECORD_BYTES
                            + first.id().length()
                            + events.get(i).event().length
                            + content.metadata().sizeBytes() / 2;
        }

        return Optional.of(
                new FeedRules.Source(
                        EntityIds.kind(first.id()),
                        first.hasEvent() ? events.size() : 0,
                        eventBytes,
                        first.isUpkeep(content) ? 0 : decisionBytes(content, first.hasEvent())));
    }

    private static int decisionBytes(Content.Decided content, boolean hasEvents) {
        int bytes =
                DECISION_BYTES
                        + content.commandType().length()
                        + content.metadata().sizeBytes() / 2
                        + KeptOutcome.of(content, hasEvents).sizeBytes();
        for (int i = 0; i < content.events().size(); i++) bytes += content.events().get(i).size();
        return bytes;
    }

    /** About what a record with that event takes in a segment. */
    static int sizeBytes(OutboxEvent event) {
        return RECORD_BYTES + event.event().size() + event.metadata().sizeBytes() / 2;
    }

    /** The records that the entry adds to that stream. */
    public static List<FeedRecord> records(Entry entry, FeedStream stream) {
        if (!(entry.content() instanceof Content.Decided content)) return List.of();
        List<FeedChange.Append> appended = content.feed().appended();
        for (int i = 0; i < appended.size(); i++) {
            FeedChange.Append append = appended.get(i);
            if (append.stream() != stream.number()) continue;
            return Streams.isHistory(stream.name())
                    ? List.of(decision(entry, content, append))
                    : events(entry, content, append);
        }
        return List.of();
    }

    private static List<FeedRecord> events(
            Entry entry, Content.Decided content, FeedChange.Append append) {
        List<FeedRecord> records = new ArrayList<>(append.records());
        for (int i = 0; i < append.records(); i++) {
            EntityEvent logged = EntityEvent.CODEC.decode(content.events().get(i).toByteArray());
            OutboxEvent event =
                    new OutboxEvent(
                            new EventId(entry.id(), i),
                            entry.stampMillis(),
                            Payload.wrap(EntityEvent.CODEC.encode(logged.bare())),
                            content.feed().origin(),
                            content.metadata());
            long offset = append.offset() + (long) i * append.bytes() / append.records();
            records.add(new FeedRecord(event, append.ordinal() + i, offset));
        }
        return records;
    }

    private static FeedRecord decision(
            Entry entry, Content.Decided content, FeedChange.Append append) {
        EntryEffects fired =
                content.effects()
                        .fired()
                        .map(timer -> EntryEffects.NONE.firing(timer, entry.stampMillis()))
                        .orElse(EntryEffects.NONE);
        boolean hasEvents =
                !content.events().isEmpty()
                        && EntityEvent.CODEC
                                .decode(content.events().get(0).toByteArray())
                                .hasEvent();
        KeptOutcome outcome = KeptOutcome.of(content, hasEvents);
        Content kept =
                new Content.Decided(
                        content.events(),
                        outcome.reply(),
                        outcome.rejection(),
                        Optional.empty(),
                        fired.sending(outcome.sent()),
                        content.metadata(),
                        content.commandType());
        Payload body =
                Payload.wrap(EntryCodec.encode(Entry.of(entry.id(), entry.stampMillis(), kept)));
        OutboxEvent event =
                new OutboxEvent(
                        new EventId(entry.id(), 0),
                        entry.stampMillis(),
                        body,
                        content.feed().origin(),
                        Metadata.NONE);
        return new FeedRecord(event, append.ordinal(), append.offset());
    }

    /** The entry in a record of a history. */
    public static Entry entryOf(FeedRecord decision) {
        return EntryCodec.decode(decision.event().event().toByteArray());
    }

    /** The id of the entity that a record of that stream is from. */
    public static String entityOf(FeedStream stream, FeedRecord record) {
        return Streams.isHistory(stream.name())
                ? EntityEvent.deciderOf((Content.Decided) entryOf(record).content()).orElseThrow()
                : EntityEvent.CODEC.decode(record.event().event().toByteArray()).id();
    }
}
