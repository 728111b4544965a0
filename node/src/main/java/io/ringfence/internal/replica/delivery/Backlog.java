package io.ringfence.internal.replica.delivery;

import io.ringfence.internal.replica.entity.levels.FeedRecord;
import io.ringfence.internal.replica.feed.FeedReader;
import io.ringfence.internal.replica.feed.MergedRecords;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.internal.effects.EventId;
import io.ringfence.protocol.internal.effects.Feed;
import io.ringfence.protocol.internal.effects.FeedConsumer;
import io.ringfence.protocol.internal.effects.FeedStream;
import io.ringfence.protocol.internal.effects.OutboxEvent;
import io.ringfence.protocol.internal.effects.PendingEffects;
import io.ringfence.protocol.internal.effects.StateUnavailable;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The events that wait in one outbox after one entry: those in the heap and those in the feed, in
 * the order of their ids. It holds the log of that moment, so keep it only for one batch.
 *
 * @param at the index of that entry; zero in a group without entities
 * @param reader present in a group of entities
 */
record Backlog(String outbox, PendingEffects effects, Index at, Optional<FeedReader> reader) {
    Optional<FeedConsumer> consumer() {
        return effects.feed().consumer(outbox);
    }

    /** The entry of the last rewind, or zero. Empty unless the outbox gets all events of a kind. */
    Optional<EntryId> rewound() {
        return rewound(effects, outbox);
    }

    static Optional<EntryId> rewound(PendingEffects effects, String outbox) {
        return effects.feed()
                .consumer(outbox)
                .filter(c -> !c.isPublishedOnly())
                .map(FeedConsumer::rewound);
    }

    /** Whether a later record waits in the feed. It may have been erased. */
    static boolean feedHasAfter(PendingEffects effects, String outbox, EventId id) {
        Feed feed = effects.feed();
        return feed.consumer(outbox)
                .filter(c -> feed.hasAfter(c, id.max(c.position())))
                .isPresent();
    }

    /** The iterator blocks, and may throw {@link StateUnavailable}. */
    Iterator<OutboxEvent> after(EventId id) {
        Iterator<OutboxEvent> heap = effects.outbox(outbox).eventsAfter(id).iterator();
        if (!feedHasAfter(effects, outbox, id)) return heap;
        if (!heap.hasNext()) return inFeedAfter(id);
        Iterator<FeedRecord> queued = mapped(heap, event -> new FeedRecord(event, 0, 0));
        return mapped(new MergedRecords(List.of(queued, records(id))), FeedRecord::event);
    }

    /** Like {@link #after}, without the events in the heap. */
    Iterator<OutboxEvent> inFeedAfter(EventId id) {
        return mapped(records(id), FeedRecord::event);
    }

    private Iterator<FeedRecord> records(EventId id) {
        return consumer()
                .map(c -> reader.orElseThrow().after(c, id))
                .orElse(Collections.emptyIterator());
    }

    /** The id of the newest record in the outbox's streams, even if it was erased. */
    EventId lastInFeed() {
        return consumer().map(effects.feed()::last).orElse(EventId.ZERO);
    }

    /** How many records the outbox's streams have ever had. */
    long recordsInFeed() {
        return consumer().stream()
                .flatMap(c -> effects.feed().streamsOf(c).stream())
                .mapToLong(FeedStream::records)
                .sum();
    }

    /** Whether an erasure may have removed that event from the feed. */
    boolean mayLack(EventId id) {
        return effects.feed().erasedAt().isAfter(id.entry().index());
    }

    private static <A, B> Iterator<B> mapped(Iterator<A> all, Function<A, B> change) {
        return new Iterator<>() {
            @Override
            public boolean hasNext() {
                return all.hasNext();
            }

            @Override
            public B next() {
                return change.apply(all.next());
            }
        };
    }
}
