package io.ringfence.internal.replica.feed;

import io.ringfence.internal.replica.context.FeedBacklog;
import io.ringfence.internal.replica.context.GroupContext;
import io.ringfence.internal.replica.entity.LogRecords;
import io.ringfence.internal.replica.entity.levels.FeedRecord;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.internal.effects.EventId;
import io.ringfence.protocol.internal.effects.Feed;
import io.ringfence.protocol.internal.effects.FeedChange;
import io.ringfence.protocol.internal.effects.FeedConsumer;
import io.ringfence.protocol.internal.effects.FeedStream;
import io.ringfence.protocol.internal.effects.StateUnavailable;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.log.Log;
import java.time.Duration;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Measures the backlogs of one replica by the first record that waits in each stream. That of a
 * consumer that keeps up is a few entries ahead in the log. Another thread reads all others, at
 * most once a second, and only after the feed has changed. Thread-safe.
 */
public final class FeedBacklogs implements FeedBacklog.Source {

    private static final Logger LOG = LoggerFactory.getLogger(FeedBacklogs.class);

    private static final Duration REFRESH = Duration.ofSeconds(1);

    /** How many entries the caller's thread searches for a record. */
    private static final int ENTRIES_MAX = 256;

    private record Key(String consumer, int stream) {}

    /** The first record after a position. If there was none, it has the end of the stream. */
    private record First(EventId after, EventId id, long ordinal, long offset, long stampMillis) {

        static First none(FeedStream stream, EventId after) {
            return new First(
                    after, stream.last(), stream.records(), stream.bytes(), Long.MAX_VALUE);
        }

        boolean follows(EventId position) {
            return !after.isAfter(position) && id.isAfter(position);
        }

        FeedBacklog backlog(FeedStream stream, EventId oldest) {
            return new FeedBacklog(
                    Math.max(1, stream.records() - ordinal),
                    Math.max(0, stream.bytes() - offset),
                    Optional.of(oldest),
                    stampMillis);
        }
    }

    private final GroupContext shared;
    private final FeedWork work;
    private final Runnable onRefresh;
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private volatile Map<Key, First> known = Map.of();
    private volatile Index changedAt = Index.ZERO;
    private volatile long nextNanos = System.nanoTime();

    /** The last erasure that the segments had when {@link #known} was read. Guarded by this. */
    private Index erasedAt = Index.ZERO;

    /**
     * @param onRefresh runs within about a second of each change of the feed
     */
    public FeedBacklogs(GroupContext shared, Runnable onRefresh) {
        this.shared = shared;
        this.work = new FeedWork(shared);
        this.onRefresh = onRefresh;
    }

    @Override
    public FeedBacklog of(Feed feed, String name) {
        FeedConsumer consumer = feed.consumers().get(name);
        FeedBacklog sum = FeedBacklog.NONE;
        if (consumer == null) return sum;
        for (FeedStream stream : feed.streamsOf(consumer)) {
            if (stream.hasAfter(consumer.position())) sum = sum.plus(of(name, consumer, stream));
        }
        return sum;
    }

    private FeedBacklog of(String name, FeedConsumer consumer, FeedStream stream) {
        EventId from = consumer.position().max(stream.floor());
        First cached = known.get(new Key(name, stream.number()));
        First first =
                cached != null && cached.follows(from)
                        ? cached
                        : inLog(stream, from, consumer.idleUpTo());
        if (first != null) return first.backlog(stream, first.id());
        refreshSoon();
        return (cached == null ? First.none(stream, from) : cached).backlog(stream, next(from));
    }

    /** The least id after that one. */
    private static EventId next(EventId id) {
        EntryId entry = id.entry();
        return id.equals(EventId.endOf(entry))
                ? new EventId(EntryId.of(entry.epoch().value(), entry.index().value() + 1), 0)
                : new EventId(entry, id.position() + 1);
    }

    /** Null unless the next entries have the record. Decodes no event. */
    private First inLog(FeedStream stream, EventId from, Index idleUpTo) {
        Log log = shared.published().replica().map(view -> view.state().log()).orElse(Log.EMPTY);
        Index skipped = LogRecords.before(from).max(idleUpTo);
        if (log.base().index().isAfter(skipped)) return null;
        long last = log.lastId().index().min(stream.last().entry().index()).value();
        for (long i = skipped.value() + 1;
                i <= Math.min(last, skipped.value() + ENTRIES_MAX);
                i++) {
            First first = firstIn(log.entry(Index.of(i)), stream, from);
            if (first != null) return first;
        }
        return null;
    }

    private static First firstIn(Entry entry, FeedStream stream, EventId from) {
        if (!(entry.content() instanceof Content.Decided content)) return null;
        int passed = entry.id().equals(from.entry()) ? from.position() + 1 : 0;
        for (FeedChange.Append append : content.feed().appended()) {
            if (append.stream() != stream.number() || passed >= append.records()) continue;
            return new First(
                    from,
                    new EventId(entry.id(), passed),
                    append.ordinal() + passed,
                    append.offset() + (long) passed * append.bytes() / append.records(),
                    entry.stampMillis());
        }
        return null;
    }

    @Override
    public void changed(Index at) {
        changedAt = at;
        refreshSoon();
    }

    private void refreshSoon() {
        if (scheduled.get() || scheduled.getAndSet(true)) return;
        long millis = Math.max(0, TimeUnit.NANOSECONDS.toMillis(nextNanos - System.nanoTime()));
        work.later(millis, this::refresh);
    }

    /** While a read waits for a repair, no further one starts. */
    private void refresh() {
        Index wanted = changedAt;
        try {
            work.reader(wanted).ifPresent(this::read);
        } catch (StateUnavailable e) {
            LOG.debug("the next status of {} reads its backlogs again", shared.group(), e);

        } finally {
            nextNanos = System.nanoTime() + REFRESH.toNanos();
            scheduled.set(false);
        }
        if (!changedAt.equals(wanted)) refreshSoon();
        onRefresh.run();
    }

    private synchronized void read(FeedReader reader) {
        Feed feed = reader.feed();
        Map<Key, First> before = known;
        if (reader.table() != null && !reader.table().feed().at().isBefore(feed.erasedAt())) {
            if (!erasedAt.equals(feed.erasedAt())) before = Map.of();
            erasedAt = feed.erasedAt();
        }
        Map<Key, First> now = new HashMap<>();
        for (var each : feed.consumers().entrySet()) {
            FeedConsumer consumer = each.getValue();
            for (FeedStream stream : feed.streamsOf(consumer)) {
                Key key = new Key(each.getKey(), stream.number());
                EventId from = consumer.position().max(stream.floor());
                First cached = before.get(key);
                boolean valid = cached != null && cached.follows(from);
                now.put(key, valid ? cached : first(reader, consumer, stream, from));
            }
        }
        known = now;
    }

    private static First first(
            FeedReader reader, FeedConsumer consumer, FeedStream stream, EventId from) {
        Iterator<FeedRecord> records = reader.after(stream, from, consumer.idleUpTo());
        if (!records.hasNext()) return First.none(stream, from);
        FeedRecord first = records.next();
        return new First(
                from, first.id(), first.ordinal(), first.offset(), first.event().stampMillis());
    }
}
