package io.ringfence.protocol.internal.simulation;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.internal.effects.EventId;
import io.ringfence.protocol.internal.effects.Feed;
import io.ringfence.protocol.internal.effects.FeedChange;
import io.ringfence.protocol.internal.effects.FeedConsumer;
import io.ringfence.protocol.internal.effects.FeedStream;
import io.ringfence.protocol.internal.effects.PendingEffects;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.log.Log;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;

/**
 * The records of the feed as a replica has them: those above the floors in its snapshot, and the
 * later ones in its log.
 */
final class SimFeedRecords {
    private static final String EQUAL = "replicas store the same records";
    private static final String NUMBERED = "a stream's records are numbered without a gap";

    /** By the last entry of a snapshot, and by the number of a stream. */
    private final Map<EntryId, Map<Integer, List<EventId>>> snapshots = new HashMap<>();

    private final FeedLedger ledger;
    private boolean followsFastest;

    SimFeedRecords(FeedLedger ledger) {
        this.ledger = ledger;
    }

    /** A mutant: the floor of a stream is the position of its fastest consumer. */
    void followFastestConsumer() {
        followsFastest = true;
    }

    /** The replica takes a snapshot of the state with those effects. */
    void onSnapshot(SimNode n, EntryId at, PendingEffects effects) {
        Feed feed = effects.feed();
        Map<Integer, List<EventId>> kept = new HashMap<>();
        for (FeedStream stream : feed.streams()) {
            kept.put(stream.number(), after(n, stream, floor(feed, stream), Index.ZERO));
        }
        Map<Integer, List<EventId>> first = snapshots.putIfAbsent(at, kept);
        Ledger.check(first == null || first.equals(kept), EQUAL, "at", at, first, kept);
        long applied = at.index().value();
        for (String name : ledger.consumers(applied)) {
            Set<EventId> readable = new HashSet<>();
            for (FeedStream stream : feed.consumer(name).map(feed::streamsOf).orElse(List.of())) {
                readable.addAll(kept.get(stream.number()));
            }
            ledger.onRead(name, applied, readable, effects.outbox(name));
        }
    }

    private EventId floor(Feed feed, FeedStream stream) {
        if (!followsFastest) return stream.floor();
        return feed.consumers().values().stream()
                .filter(consumer -> consumer.streams().contains(stream.name()))
                .map(FeedConsumer::position)
                .reduce(stream.floor(), EventId::max);
    }

    /** What waits for the consumer. The node's log has the entry that the feed is of. */
    NavigableSet<EventId> waiting(SimNode n, Feed feed, FeedConsumer consumer) {
        TreeSet<EventId> all = new TreeSet<>();
        for (FeedStream stream : feed.streamsOf(consumer)) {
            EventId from = consumer.position().max(stream.floor());
            all.addAll(after(n, stream, from, consumer.idleUpTo()));
        }
        return all;
    }

    /** Like {@code FeedReader}, it skips entries by their index. */
    private List<EventId> after(SimNode n, FeedStream stream, EventId from, Index idleUpTo) {
        if (!stream.hasAfter(from)) return List.of();
        Log log = n.state.log();
        long skipped = Math.max(from.entry().index().value() - 1, idleUpTo.value());
        List<EventId> all = new ArrayList<>();
        if (log.base().index().value() > skipped) {
            EntryId stored = n.state.snapshot().orElseThrow().at();
            all.addAll(
                    snapshots
                            .getOrDefault(stored, Map.of())
                            .getOrDefault(stream.number(), List.of()));
            skipped = stored.index().value();
            if (all.stream().anyMatch(id -> id.isAfter(from))) {
                ledger.count("reads of feed segments");
            }
        }
        long next = -1;
        for (long i = skipped + 1; i <= stream.last().entry().index().value(); i++) {
            Entry entry = log.entry(Index.of(i));
            if (!(entry.content() instanceof Content.Decided c)) continue;
            for (FeedChange.Append append : c.feed().appended()) {
                if (append.stream() != stream.number()) continue;
                Ledger.check(next < 0 || next == append.ordinal(), NUMBERED, "at", entry, stream);
                next = append.ordinal() + append.records();
                for (int at = 0; at < append.records(); at++) all.add(new EventId(entry.id(), at));
            }
        }
        return all.stream().filter(id -> id.isAfter(from) && !id.isAfter(stream.last())).toList();
    }
}
