package io.ringfence.internal.replica.feed;

import io.ringfence.internal.replica.entity.levels.FeedRecord;
import io.ringfence.internal.replica.entity.levels.Segment;
import io.ringfence.protocol.internal.effects.EventId;
import io.ringfence.protocol.internal.effects.FeedStream;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/** Finds a time in the feed. The times of a stream's records never fall. Blocks. */
public record FeedTimes(FeedReader reader) {

    /** The position that only the records of that time or later follow, in those streams. */
    public EventId positionAt(List<FeedStream> streams, EventId from, long timeMillis) {
        return streams.stream()
                .flatMap(stream -> firstSince(stream, from, timeMillis).stream())
                .map(first -> preceding(first.id()))
                .min(Comparator.naturalOrder())
                .orElseGet(() -> streams.stream().map(FeedStream::last).reduce(from, EventId::max));
    }

    private static EventId preceding(EventId id) {
        return id.position() == 0
                ? EventId.before(id.entry())
                : new EventId(id.entry(), id.position() - 1);
    }

    /** Reads one record for each step of a binary search, and then one segment or the log. */
    private Optional<FeedRecord> firstSince(FeedStream stream, EventId from, long timeMillis) {
        List<Segment> segments =
                reader.table() == null ? List.of() : reader.table().feed().of(stream).segments();
        EventId older = from;
        int low = 0;
        int high = segments.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            EventId end = FeedRecord.idOf(segments.get(middle).last()).max(from);
            Iterator<FeedRecord> later = reader.after(stream, end);
            if (later.hasNext() && later.next().event().stampMillis() < timeMillis) {
                older = end;
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        for (Iterator<FeedRecord> all = reader.after(stream, older); all.hasNext(); ) {
            FeedRecord each = all.next();
            if (each.event().stampMillis() >= timeMillis) return Optional.of(each);
        }
        return Optional.empty();
    }
}
