package io.ringfence.internal.replica.feed;

import io.ringfence.internal.replica.entity.levels.FeedRecord;
import io.ringfence.protocol.internal.effects.EventId;
import java.util.Iterator;
import java.util.NoSuchElementException;

/** The records in the segments, and then those in the log. Not thread-safe. */
final class ChainedRecords implements Iterator<FeedRecord> {
    private final Iterator<FeedRecord> stored;
    private final Iterator<FeedRecord> logged;
    private final EventId last;
    private FeedRecord next;

    /**
     * @param last the segments may be newer than the reader's state, and have later records
     */
    ChainedRecords(Iterator<FeedRecord> stored, Iterator<FeedRecord> logged, EventId last) {
        this.stored = stored;
        this.logged = logged;
        this.last = last;
    }

    @Override
    public boolean hasNext() {
        if (next == null && stored.hasNext()) next = stored.next();
        if (next == null && logged.hasNext()) next = logged.next();
        return next != null && !next.id().isAfter(last);
    }

    @Override
    public FeedRecord next() {
        if (!hasNext()) throw new NoSuchElementException();
        FeedRecord record = next;
        next = null;
        return record;
    }
}
