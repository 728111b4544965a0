package io.ringfence.protocol.internal.effects;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import java.util.List;

/**
 * A position in some streams of the {@link Feed}: that of an outbox, a history or a retention.
 *
 * @param streams their names, in order
 * @param position the records up to this id are delivered, skipped or expired, or are in the
 *     outbox's {@link OutboxQueue}
 * @param idleUpTo no record that waits is in an entry up to this one. It spares a search in the log
 * @param rewound the entry of the last rewind; zero without one
 * @param repeatsUpTo the highest position from which it was rewound
 * @param retentionMillis see {@link Subscription#retentionMillis}
 */
public record FeedConsumer(
        List<String> streams,
        EventId position,
        Index idleUpTo,
        EntryId rewound,
        EventId repeatsUpTo,
        long retentionMillis) {
    public FeedConsumer {
        streams = List.copyOf(streams);
    }

    /** Whether it gets only what decisions publish to it. */
    public boolean isPublishedOnly() {
        return streams.stream().allMatch(Streams::isPublished);
    }

    /** The event as this consumer gets it from the feed. */
    public OutboxEvent delivered(OutboxEvent event) {
        return event.id().isAfter(repeatsUpTo) ? event : event.again();
    }

    FeedConsumer at(EventId later) {
        return new FeedConsumer(
                streams, position.max(later), idleUpTo, rewound, repeatsUpTo, retentionMillis);
    }

    FeedConsumer idleUpTo(Index entry) {
        return new FeedConsumer(streams, position, entry, rewound, repeatsUpTo, retentionMillis);
    }

    FeedConsumer rewound(EventId earlier, EntryId entry) {
        return new FeedConsumer(
                streams,
                position.isAfter(earlier) ? earlier : position,
                Index.ZERO,
                entry,
                repeatsUpTo.max(position),
                retentionMillis);
    }
}
