package io.ringfence.internal.replica.feed;

import io.ringfence.internal.replica.context.GroupContext;
import io.ringfence.internal.replica.entity.levels.FeedRecord;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.internal.effects.Acknowledgement;
import io.ringfence.protocol.internal.effects.EventId;
import io.ringfence.protocol.internal.effects.Feed;
import io.ringfence.protocol.internal.effects.FeedConsumer;
import io.ringfence.protocol.internal.effects.StateUnavailable;
import java.util.Iterator;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves each retention past its expired events, while this node leads the partition. It has no
 * thread, and writes no entry unless an event has expired. Thread-safe.
 */
public final class FeedExpiry {

    private static final Logger LOG = LoggerFactory.getLogger(FeedExpiry.class);

    /** A retention is checked after a tenth of its length, but within these bounds. */
    private static final long PERIOD_MILLIS_MIN = 200;

    private static final long PERIOD_MILLIS_MAX = 60_000;

    /** A check of a retention that has been shortened meanwhile must not delay the next. */
    private record Check(String name, long periodMillis) {}

    private final GroupContext shared;
    private final FeedWork work;
    private final Consumer<Acknowledgement> log;
    private final Set<Check> scheduled = ConcurrentHashMap.newKeySet();

    /**
     * @param log requests an entry. If that fails, the next check finds the same events
     */
    public FeedExpiry(GroupContext shared, Consumer<Acknowledgement> log) {
        this.shared = shared;
        this.work = new FeedWork(shared);
        this.log = log;
    }

    /** Call it after the feed or the leader has changed. Does not block. */
    public void schedule() {
        if (shared.published().fence().isEmpty()) return;
        Feed feed = shared.effects().pending().feed();
        feed.consumers()
                .forEach(
                        (name, consumer) -> {
                            if (expires(consumer) && !feed.isDrained(consumer)) {
                                schedule(new Check(name, periodMillis(consumer)));
                            }
                        });
    }

    private static boolean expires(FeedConsumer consumer) {
        return consumer.retentionMillis() > 0 && consumer.retentionMillis() < Long.MAX_VALUE;
    }

    private static long periodMillis(FeedConsumer kept) {
        return Math.max(
                PERIOD_MILLIS_MIN, Math.min(PERIOD_MILLIS_MAX, kept.retentionMillis() / 10));
    }

    private void schedule(Check check) {
        if (!scheduled.add(check)) return;
        work.later(check.periodMillis(), () -> run(check));
    }

    private void run(Check check) {
        try {
            Optional<EntryId> fence = shared.published().fence();
            if (fence.isEmpty()) return;
            Optional<FeedReader> reader = work.reader(fence.get().index());
            long nowMillis = shared.published().timeMillis(shared.clock().moment());
            // Only a leader has the replicated time.
            if (!shared.published().fence().equals(fence)) return;
            reader.ifPresent(current -> expire(current, check.name(), nowMillis));
        } catch (StateUnavailable e) {
            LOG.debug("{} of {} expires at its next check", check.name(), shared.group(), e);

        } finally {
            scheduled.remove(check);
            schedule();
        }
    }

    private void expire(FeedReader reader, String name, long nowMillis) {
        FeedConsumer kept = reader.feed().consumers().get(name);
        if (kept == null || !expires(kept) || reader.effects().isFrozen()) return;
        long sinceMillis = nowMillis - kept.retentionMillis();
        Iterator<FeedRecord> records = reader.after(kept, kept.position());
        if (records.hasNext() && records.next().event().stampMillis() >= sinceMillis) return;
        EventId last =
                new FeedTimes(reader)
                        .positionAt(reader.feed().streamsOf(kept), kept.position(), sinceMillis);
        if (last.isAfter(kept.position())) log.accept(new Acknowledgement(name, last));
    }
}
