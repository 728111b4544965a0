package io.ringfence.internal.replica.entity;

import io.ringfence.internal.replica.entity.levels.FeedRecord;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.internal.effects.EventId;
import io.ringfence.protocol.internal.effects.FeedStream;
import io.ringfence.protocol.internal.log.Log;
import java.util.Collections;
import java.util.Iterator;
import java.util.NoSuchElementException;

/** The records of one stream that a log has after some id. Not thread-safe. */
public final class LogRecords implements Iterator<FeedRecord> {
    private final Log log;
    private final FeedStream stream;
    private final EventId after;
    private final long lastIndex;
    private long index;
    private Iterator<FeedRecord> ofEntry = Collections.emptyIterator();
    private FeedRecord next;

    /**
     * @param log has the stream's last record
     * @param skipped no entry up to this one is read. The log has all later ones
     */
    public LogRecords(Log log, FeedStream stream, EventId after, Index skipped) {
        this.log = log;
        this.stream = stream;
        this.after = after;
        this.index = skipped.value();
        this.lastIndex = stream.hasAfter(after) ? stream.last().entry().index().value() : 0;
    }

    /** The last entry that has no record after that id. */
    public static Index before(EventId id) {
        long index = id.entry().index().value();
        return Index.of(id.equals(EventId.endOf(id.entry())) ? index : Math.max(0, index - 1));
    }

    @Override
    public boolean hasNext() {
        while (next == null) {
            if (ofEntry.hasNext()) {
                FeedRecord record = ofEntry.next();
                if (record.id().isAfter(after)) next = record;
            } else if (index < lastIndex) {
                ofEntry = FeedEntries.records(log.entry(Index.of(++index)), stream).iterator();
            } else {
                return false;
            }
        }
        return true;
    }

    @Override
    public FeedRecord next() {
        if (!hasNext()) throw new NoSuchElementException();
        FeedRecord record = next;
        next = null;
        return record;
    }
}
