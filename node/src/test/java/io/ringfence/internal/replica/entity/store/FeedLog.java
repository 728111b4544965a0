package io.ringfence.internal.replica.entity.store;

import io.ringfence.internal.replica.entity.EntityEvent;
import io.ringfence.internal.replica.entity.FeedEntries;
import io.ringfence.internal.replica.entity.levels.FeedRecord;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.effects.Acknowledgement;
import io.ringfence.protocol.internal.effects.EntryEffects;
import io.ringfence.protocol.internal.effects.EventId;
import io.ringfence.protocol.internal.effects.Feed;
import io.ringfence.protocol.internal.effects.FeedChange;
import io.ringfence.protocol.internal.effects.FeedStream;
import io.ringfence.protocol.internal.effects.PendingEffects;
import io.ringfence.protocol.internal.effects.Streams;
import io.ringfence.protocol.internal.effects.Subscription;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.log.Log;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A log of entities with a feed. It remembers each record that was ever appended. */
final class FeedLog {
    private static final int RECORD_BYTES = 300;

    /** One record, and the entry that has erased it. */
    private static final class Known {
        private final FeedRecord record;
        private final String entity;
        private Index erasedAt = Index.of(Long.MAX_VALUE);

        Known(FeedRecord record, String entity) {
            this.record = record;
            this.entity = entity;
        }
    }

    private final Map<Index, PendingEffects> effects =
            new HashMap<>(Map.of(Index.ZERO, PendingEffects.NONE));
    private final Map<Integer, List<Known>> byStream = new HashMap<>();
    Log log = Log.EMPTY;

    PendingEffects effects(Index at) {
        return effects.get(at);
    }

    Index last() {
        return log.lastId().index();
    }

    Feed feed() {
        return effects(last()).feed();
    }

    private EntryId next() {
        return EntryId.of(Math.max(1, log.lastId().epoch().value()), last().value() + 1);
    }

    /** Appends a decision of that entity, whose events have those bytes. */
    void decide(String id, int events, byte[] bytes) {
        String kind = id.substring(0, id.indexOf('/'));
        List<FeedChange.Append> appended = new ArrayList<>();
        for (FeedStream each : feed().streams()) {
            boolean history = Streams.isHistoryOf(each.name(), kind);
            if (!history && !Streams.isEventsOf(each.name(), kind)) continue;
            int records = history ? 1 : events;
            appended.add(
                    new FeedChange.Append(
                            each.number(),
                            each.records(),
                            each.bytes(),
                            records,
                            records * RECORD_BYTES));
        }
        Payload event =
                Payload.wrap(
                        EntityEvent.CODEC.encode(
                                new EntityEvent(id, bytes, EntityEvent.Write.PUT, bytes)));
        Entry entry =
                append(
                        Collections.nCopies(events, event),
                        EntryEffects.NONE,
                        new FeedChange(List.of(), 7, appended));
        for (FeedStream each : feed().streams()) {
            for (FeedRecord record : FeedEntries.records(entry, each)) {
                byStream.computeIfAbsent(each.number(), any -> new ArrayList<>())
                        .add(new Known(record, id));
            }
        }
    }

    void subscribe(Subscription wanted) {
        append(List.of(), EntryEffects.NONE, new FeedChange(List.of(wanted), 0, List.of()));
    }

    void acknowledge(Acknowledgement request) {
        append(List.of(), EntryEffects.NONE.acknowledging(request), FeedChange.NONE);
    }

    /** The request also names records that do not exist yet. */
    void erase(String id) {
        acknowledge(
                Acknowledgement.erasing(
                        List.of(id), EventId.endOf(EntryId.of(Long.MAX_VALUE, Long.MAX_VALUE))));
        byStream.values().stream()
                .flatMap(List::stream)
                .filter(each -> each.entity.equals(id))
                .forEach(each -> each.erasedAt = each.erasedAt.min(last()));
    }

    private Entry append(List<Payload> events, EntryEffects decided, FeedChange change) {
        EntryId id = next();
        long stampMillis = log.stampMillis() + id.index().value() % 2;
        Entry entry =
                Entry.of(
                        id,
                        stampMillis,
                        Content.Decided.of(events, decided).feeding(decided, change));
        effects.put(
                id.index(),
                effects(last()).after(id, change).after(id, stampMillis, List.of(), decided));
        log = log.append(List.of(entry));
        return entry;
    }

    /** The log continues after that entry, as after a restore or a recovery. */
    void moveTo(EntryId first) {
        effects.put(first.index(), effects(last()));
        log = Log.after(log.position(last()).movedTo(first));
    }

    /** Only the entities, which follow the entries up to that one. */
    EntityMap applied(EntityMap before, Index entry) {
        List<Payload> events = ((Content.Decided) log.entry(entry).content()).events();
        if (events.isEmpty()) return before;
        EntityEvent event = EntityEvent.CODEC.decode(events.get(0).toByteArray());
        return before.with(event.id(), event.value());
    }

    /** The records of the stream after the id, except those that were erased up to that entry. */
    List<FeedRecord> records(FeedStream stream, EventId after, Index erasedUpTo) {
        return byStream.getOrDefault(stream.number(), List.of()).stream()
                .filter(each -> each.erasedAt.isAfter(erasedUpTo))
                .map(each -> each.record)
                .filter(
                        each ->
                                each.id().isAfter(after.max(stream.floor()))
                                        && !each.id().isAfter(stream.last()))
                .toList();
    }
}
