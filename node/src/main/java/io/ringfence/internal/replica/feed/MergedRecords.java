package io.ringfence.internal.replica.feed;

import io.ringfence.internal.replica.entity.levels.FeedRecord;
import io.ringfence.protocol.internal.effects.EventId;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.PriorityQueue;

/**
 * The records of several streams in the order of their ids. An event that is in two of them appears
 * once. Not thread-safe.
 */
public final class MergedRecords implements Iterator<FeedRecord> {
    private record Head(FeedRecord first, Iterator<FeedRecord> rest) {}

    private final PriorityQueue<Head> heads =
            new PriorityQueue<>(Comparator.comparing(head -> head.first().id()));

    /** Reads the first record of each stream. */
    public MergedRecords(List<Iterator<FeedRecord>> streams) {
        streams.forEach(this::advance);
    }

    private void advance(Iterator<FeedRecord> stream) {
        if (stream.hasNext()) heads.add(new Head(stream.next(), stream));
    }

    @Override
    public boolean hasNext() {
        return !heads.isEmpty();
    }

    @Override
    public FeedRecord next() {
        FeedRecord record = heads.element().first();
        EventId id = record.id();
        while (!heads.isEmpty() && heads.element().first().id().equals(id)) {
            advance(heads.remove().rest());
        }
        return record;
    }
}
