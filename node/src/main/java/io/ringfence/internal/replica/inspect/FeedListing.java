package io.ringfence.internal.replica.inspect;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ringfence.internal.replica.entity.levels.FeedRecord;
import io.ringfence.internal.replica.feed.FeedReader;
import io.ringfence.internal.replica.feed.MergedRecords;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.internal.effects.EventId;
import io.ringfence.protocol.internal.effects.FeedConsumer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * Lists what waits for one consumer, in the heap and in the feed. A page's {@code from} has the
 * index and the position of an event, so a page skips at most one segment of each stream.
 */
record FeedListing(EntryJson json, FeedReader reader, String name, FeedConsumer consumer) {

    private static final int POSITION_BITS = 18;

    ObjectNode page(Page page) {
        long from = page.from().orElse(0);
        Iterator<FeedRecord> queued =
                reader.effects().outbox(name).events().stream()
                        .map(event -> new FeedRecord(event, 0, 0))
                        .iterator();
        var all = new MergedRecords(List.of(queued, reader.after(consumer, before(from))));
        Iterator<FeedRecord> rest =
                StreamSupport.stream(
                                Spliterators.spliteratorUnknownSize(all, Spliterator.ORDERED),
                                false)
                        .dropWhile(each -> cursor(each.id()) < from)
                        .iterator();
        List<Long> read = new ArrayList<>();
        return page.of(
                rest,
                each -> {
                    read.add(cursor(each.id()));
                    // The name of a retention has a dot, like that of an outbox of messages.
                    return json.of(name.replace(".", ""), each.event());
                },
                n -> n < read.size() ? read.get((int) n) : read.get(read.size() - 1) + 1);
    }

    private static long cursor(EventId id) {
        return (id.entry().index().value() << POSITION_BITS) + id.position();
    }

    /** A known id shortly before the cursor, which has no epoch. */
    private EventId before(long cursor) {
        long index = cursor >> POSITION_BITS;
        Stream<EventId> logged =
                reader.log().idAt(Index.of(Math.max(0, index - 1))).stream().map(EventId::endOf);
        Stream<EventId> stored =
                Stream.ofNullable(reader.table())
                        .flatMap(
                                table ->
                                        reader.feed().streamsOf(consumer).stream()
                                                .map(table.feed()::of))
                        .flatMap(level -> level.segments().stream())
                        .map(segment -> FeedRecord.idOf(segment.last()))
                        .filter(id -> cursor(id) < cursor);
        return Stream.concat(logged, stored).reduce(EventId.ZERO, EventId::max);
    }
}
