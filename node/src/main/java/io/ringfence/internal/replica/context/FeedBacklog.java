package io.ringfence.internal.replica.context;

import io.ringfence.protocol.Index;
import io.ringfence.protocol.internal.effects.EventId;
import io.ringfence.protocol.internal.effects.Feed;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The records that wait in the feed for one consumer. While the first of them is being read from
 * the disk, the figures are up to a second old, and {@code oldest} may precede that record.
 *
 * @param records at least 1 unless the consumer is drained. Erased records may count
 * @param bytes about what they take on disk
 * @param sinceMillis the time of the oldest; {@link Long#MAX_VALUE} without one
 */
public record FeedBacklog(long records, long bytes, Optional<EventId> oldest, long sinceMillis) {

    public static final FeedBacklog NONE = new FeedBacklog(0, 0, Optional.empty(), Long.MAX_VALUE);

    /** Measures the backlogs of one replica. Thread-safe, and never blocks. */
    public interface Source {

        Source WITHOUT_FEED = (feed, consumer) -> FeedBacklog.NONE;

        FeedBacklog of(Feed feed, String consumer);

        /** Called by the replica's thread when the entries up to that one have changed the feed. */
        default void changed(Index at) {}
    }

    public FeedBacklog plus(FeedBacklog other) {
        return new FeedBacklog(
                records + other.records,
                bytes + other.bytes,
                Stream.concat(oldest.stream(), other.oldest.stream())
                        .min(Comparator.naturalOrder()),
                Math.min(sinceMillis, other.sinceMillis));
    }
}
