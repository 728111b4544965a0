package io.ringfence.internal.replica.table;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.internal.effects.EventId;
import io.ringfence.protocol.internal.effects.FeedConsumer;
import io.ringfence.protocol.internal.effects.FeedStream;
import io.ringfence.protocol.internal.effects.PendingEffects;
import io.ringfence.protocol.internal.effects.Streams;
import java.util.Optional;

/**
 * What the replicated state says about a table as a consumer of the feed (ADR 0092).
 *
 * @param written see {@link PendingEffects#written(String)}
 */
record HistoryStream(FeedConsumer consumer, FeedStream stream, EventId written) {
    /** Empty unless the table is a consumer of that kind's decisions. */
    static Optional<HistoryStream> of(PendingEffects effects, String table, String kind) {
        String name = Streams.history(kind);
        return effects.feed()
                .consumer(table)
                .filter(consumer -> consumer.streams().contains(name))
                .map(
                        consumer ->
                                new HistoryStream(
                                        consumer,
                                        effects.feed().stream(name).orElseThrow(),
                                        effects.written(table)));
    }

    /** The feed keeps all decisions after this entry for the table. */
    EntryId floor() {
        return consumer.position().max(stream.floor()).entry();
    }

    boolean keepsAllAfter(EntryId entry) {
        return !floor().index().isAfter(entry.index());
    }

    boolean isDrained() {
        return !stream.hasAfter(consumer.position());
    }

    /**
     * A table acknowledges this id to record that no decision of its kind precedes the floor. It
     * moves no position, and each other acknowledgement is the end of an entry.
     */
    EventId completeMark() {
        return new EventId(floor(), 0);
    }

    /** Whether the feed has all decisions that the kind has ever had in this partition. */
    boolean isComplete() {
        return written.equals(completeMark());
    }
}
