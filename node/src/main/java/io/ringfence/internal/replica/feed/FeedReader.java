package io.ringfence.internal.replica.feed;

import io.ringfence.internal.replica.context.GroupContext;
import io.ringfence.internal.replica.context.PublishedState;
import io.ringfence.internal.replica.entity.EntityStorage;
import io.ringfence.internal.replica.entity.LogRecords;
import io.ringfence.internal.replica.entity.levels.FeedRecord;
import io.ringfence.internal.replica.entity.store.EntityTable;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.internal.effects.EventId;
import io.ringfence.protocol.internal.effects.Feed;
import io.ringfence.protocol.internal.effects.FeedConsumer;
import io.ringfence.protocol.internal.effects.FeedStream;
import io.ringfence.protocol.internal.effects.PendingEffects;
import io.ringfence.protocol.internal.effects.StateUnavailable;
import io.ringfence.protocol.internal.log.Log;
import java.time.Duration;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/**
 * The feed as the local replica has it after one applied entry. It holds that log in the heap, so
 * keep it only for one batch. Its iterators block, and throw {@link StateUnavailable} if a segment
 * is damaged or a snapshot has replaced it. A new reader may then succeed.
 *
 * @param log has that entry, unless a snapshot has replaced the entry
 * @param table null while the replica has no snapshot
 */
public record FeedReader(EntryId at, PendingEffects effects, Log log, EntityTable table) {
    private static final Duration RECHECK = Duration.ofSeconds(1);

    /** Empty while the replica has no state, or has applied entries that it has not written yet. */
    public static Optional<FeedReader> now(GroupContext shared) {
        return shared.published().state().flatMap(state -> at(shared, state));
    }

    /** Waits until the replica has applied and written that entry. */
    public static FeedReader await(GroupContext shared, Index least) throws InterruptedException {
        while (true) {
            Optional<FeedReader> reader = await(shared, least, RECHECK);
            if (reader.isPresent()) return reader.get();
        }
    }

    /** Empty if the replica takes longer to apply that entry, or to write what it has applied. */
    public static Optional<FeedReader> await(GroupContext shared, Index least, Duration atMost)
            throws InterruptedException {
        PublishedState published = shared.published();
        if (!published.awaitState(least, atMost)) return Optional.empty();
        Optional<PublishedState.AppliedState> state =
                published.state().filter(now -> !now.at().index().isBefore(least));
        if (state.isEmpty()) return Optional.empty();
        published.awaitLog(state.get().at(), atMost);
        return at(shared, state.get());
    }

    /** The table is taken after the log, so it has all that this log has dropped. */
    private static Optional<FeedReader> at(GroupContext shared, PublishedState.AppliedState state) {
        return shared.published()
                .logWith(state.at())
                .map(
                        log ->
                                new FeedReader(
                                        state.at(),
                                        state.effects(),
                                        log,
                                        ((EntityStorage) shared.storage()).files().current()));
    }

    public Feed feed() {
        return effects.feed();
    }

    /** The records that wait for the consumer after that id, in order. */
    public Iterator<FeedRecord> after(FeedConsumer consumer, EventId id) {
        EventId from = id.max(consumer.position());
        List<Iterator<FeedRecord>> all =
                feed().streamsOf(consumer).stream()
                        .filter(stream -> stream.hasAfter(from))
                        .map(stream -> after(stream, from, consumer.idleUpTo()))
                        .toList();
        return all.size() == 1 ? all.get(0) : new MergedRecords(all);
    }

    /** The records of that stream after the id, in order. */
    public Iterator<FeedRecord> after(FeedStream stream, EventId id) {
        return after(stream, id, Index.ZERO);
    }

    /** Whether the consumer's next records are read without the disk. */
    public boolean isInLog(FeedConsumer consumer) {
        return feed().streamsOf(consumer).stream()
                .allMatch(
                        stream ->
                                !stream.hasAfter(consumer.position())
                                        || !log.base()
                                                .index()
                                                .isAfter(
                                                        skipped(
                                                                stream,
                                                                consumer.position(),
                                                                consumer.idleUpTo())));
    }

    private static Index skipped(FeedStream stream, EventId id, Index idleUpTo) {
        return LogRecords.before(id.max(stream.floor())).max(idleUpTo);
    }

    /** See {@link FeedConsumer#idleUpTo}. */
    public Iterator<FeedRecord> after(FeedStream stream, EventId id, Index idleUpTo) {
        if (!stream.hasAfter(id)) return Collections.emptyIterator();
        EventId from = id.max(stream.floor());
        Index skipped = skipped(stream, id, idleUpTo);
        if (!log.base().index().isAfter(skipped)) return new LogRecords(log, stream, from, skipped);
        if (table == null || table.feed().at().isBefore(log.base().index())) {
            throw new StateUnavailable("the replica has not opened the segments of its feed yet");
        }
        Iterator<FeedRecord> stored = table.recordsAfter(stream, from);
        Iterator<FeedRecord> logged =
                new LogRecords(log, stream, from, skipped.max(table.feed().at()));
        return new ChainedRecords(stored, logged, stream.last());
    }
}
