package io.ringfence.internal.replica.entity;

import io.ringfence.internal.replica.entity.levels.FeedChanges;
import io.ringfence.internal.replica.entity.levels.FeedRecord;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.internal.effects.EventId;
import io.ringfence.protocol.internal.effects.Feed;
import io.ringfence.protocol.internal.effects.FeedConsumer;
import io.ringfence.protocol.internal.effects.FeedStream;
import io.ringfence.protocol.internal.effects.OutboxEvent;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The feed of one new partition, with the kept events of its entities from the former partitions
 * (ADR 0076). A record keeps its first id, which is in the key of a published event. Its place gets
 * a new id: the epoch precedes that of the new partition, and the index is the record's time in
 * milliseconds. So the ids of all streams have the order of their times. It holds a few pages of
 * each former partition. Not thread-safe.
 */
public final class DividedFeed implements FeedChanges {
    /**
     * The feed of a former partition.
     *
     * @param records all that its snapshot has of a stream. The iterator blocks
     */
    public record Former(Feed feed, Function<FeedStream, Iterator<FeedRecord>> records) {}

    /** The next event of one former partition. */
    private record Head(OutboxEvent event, int source, Iterator<FeedRecord> rest) {}

    private final Map<String, FeedConsumer> consumers;
    private final List<Former> sources;
    private final Predicate<String> owns;
    private final EntryId first;

    /** By number. Each has the records that were read so far. */
    private final List<FeedStream> streams = new ArrayList<>();

    /**
     * @param consumers those of the new partition
     * @param owns whether the entity with that id belongs to the new partition
     * @param first the first entry of the new partition
     */
    public DividedFeed(
            Map<String, FeedConsumer> consumers,
            List<Former> sources,
            Predicate<String> owns,
            EntryId first) {
        this.consumers = consumers;
        this.sources = sources;
        this.owns = owns;
        this.first = first;
        Map<String, EventId> floors = new TreeMap<>();
        for (FeedConsumer each : consumers.values()) {
            for (String name : each.streams()) {
                floors.merge(
                        name, each.position(), BinaryOperator.minBy(Comparator.naturalOrder()));
            }
        }
        floors.forEach(
                (name, floor) ->
                        streams.add(new FeedStream(name, streams.size(), floor, floor, 0, 0)));
    }

    /** The feed, once its records were written. */
    public Feed written() {
        return Feed.of(streams, consumers, streams.size(), Index.ZERO);
    }

    /** The last record of a stream is not known before it is read. */
    @Override
    public List<FeedStream> streams() {
        EventId end = EventId.before(first);
        return streams.stream()
                .map(s -> new FeedStream(s.name(), s.number(), s.floor(), end, 0, 0))
                .toList();
    }

    @Override
    public Iterator<FeedRecord> added(FeedStream stream, Index covered) {
        return new Merged(stream);
    }

    /** The records of one stream in the order of their times, which never fall in a partition. */
    private final class Merged implements Iterator<FeedRecord> {
        private final FeedStream stream;
        private final PriorityQueue<Head> heads =
                new PriorityQueue<>(
                        Comparator.comparingLong((Head head) -> head.event().stampMillis())
                                .thenComparingInt(Head::source));

        Merged(FeedStream stream) {
            this.stream = stream;
            for (int source = 0; source < sources.size(); source++) {
                Former former = sources.get(source);
                FeedStream stored = former.feed().stream(stream.name()).orElse(null);
                if (stored != null) advance(source, former.records().apply(stored));
            }
        }

        private void advance(int source, Iterator<FeedRecord> rest) {
            while (rest.hasNext()) {
                FeedRecord record = rest.next();
                if (owns.test(FeedEntries.entityOf(stream, record))) {
                    heads.add(new Head(record.event(), source, rest));
                    return;
                }
            }
        }

        @Override
        public boolean hasNext() {
            return !heads.isEmpty();
        }

        @Override
        public FeedRecord next() {
            Head head = heads.remove();
            advance(head.source(), head.rest());
            FeedStream before = streams.get(stream.number());
            OutboxEvent event = head.event();
            EventId place = placeAfter(before.last(), event.stampMillis());
            long bytes = before.bytes() + FeedEntries.sizeBytes(event);
            streams.set(
                    stream.number(),
                    new FeedStream(
                            stream.name(),
                            stream.number(),
                            stream.floor(),
                            place,
                            before.records() + 1,
                            bytes));
            return new FeedRecord(
                    event.at(place, event.stampMillis()), before.records(), before.bytes());
        }

        /**
         * No two streams use the same position, because a consumer takes equal ids for one event.
         */
        private EventId placeAfter(EventId last, long stampMillis) {
            EntryId entry = EntryId.of(first.epoch().value() - 1, Math.max(1, stampMillis));
            return last.entry().equals(entry)
                    ? new EventId(entry, Math.addExact(last.position(), streams.size()))
                    : new EventId(entry, stream.number());
        }
    }
}
