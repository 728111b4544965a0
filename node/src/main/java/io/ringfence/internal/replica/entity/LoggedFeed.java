package io.ringfence.internal.replica.entity;

import io.ringfence.entity.internal.encoding.EntityIds;
import io.ringfence.internal.replica.entity.levels.FeedChanges;
import io.ringfence.internal.replica.entity.levels.FeedRecord;
import io.ringfence.internal.replica.state.SnapshotFeed;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.internal.effects.Acknowledgement;
import io.ringfence.protocol.internal.effects.EventId;
import io.ringfence.protocol.internal.effects.FeedStream;
import io.ringfence.protocol.internal.effects.StateUnavailable;
import io.ringfence.protocol.internal.effects.Streams;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.log.Log;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** Reads the changes of the feed from the log, for one snapshot. Not thread-safe. */
public final class LoggedFeed implements FeedChanges {
    private final SnapshotFeed snapshot;
    private Log log;

    public LoggedFeed(SnapshotFeed snapshot) {
        this.snapshot = snapshot;
    }

    @Override
    public Index at() {
        return snapshot.at().index();
    }

    @Override
    public List<FeedStream> streams() {
        return snapshot.feed().streams();
    }

    @Override
    public Iterator<FeedRecord> added(FeedStream stream, Index covered) {
        if (!stream.last().entry().index().isAfter(covered)) return Collections.emptyIterator();
        Index skipped = covered.max(LogRecords.before(stream.floor()));
        return new LogRecords(logAfter(skipped), stream, stream.floor(), skipped);
    }

    /** A snapshot without those entries would silently lack records. */
    private Log logAfter(Index skipped) {
        if (log == null) log = snapshot.log().get();
        if (!log.base().index().isAfter(skipped)) return log;
        throw new StateUnavailable(
                "the feed needs the entries after "
                        + skipped
                        + ", but the log starts after "
                        + log.base());
    }

    @Override
    public Optional<Predicate<FeedRecord>> erased(FeedStream stream, Index covered) {
        Index last = snapshot.feed().erasedAt();
        Index skipped = covered.max(LogRecords.before(stream.floor()));
        if (!last.isAfter(skipped)) return Optional.empty();
        Optional<String> kind =
                Streams.kindOfEvents(stream.name()).or(() -> Streams.kindOfHistory(stream.name()));
        Map<String, EventId> upTo = new HashMap<>();
        Log entries = logAfter(skipped);
        for (Index index = skipped.next(); !index.isAfter(last); index = index.next()) {
            Entry entry = entries.entry(index);
            if (!(entry.content() instanceof Content.Decided decided)) continue;
            decided.effects()
                    .acknowledged()
                    .ifPresent(request -> add(entry.id(), request, kind, upTo));
        }
        if (upTo.isEmpty()) return Optional.empty();
        return Optional.of(
                record ->
                        !record.id()
                                .isAfter(
                                        upTo.getOrDefault(
                                                FeedEntries.entityOf(stream, record),
                                                EventId.ZERO)));
    }

    /** An entry erases no later record, because only some snapshots would have both. */
    private static void add(
            EntryId entry,
            Acknowledgement request,
            Optional<String> kind,
            Map<String, EventId> upTo) {
        EventId end = EventId.before(entry);
        EventId last = request.upTo().isAfter(end) ? end : request.upTo();
        for (String id : request.detail().entities()) {
            if (kind.isEmpty() || kind.get().equals(EntityIds.kind(id))) {
                upTo.merge(id, last, EventId::max);
            }
        }
    }
}
