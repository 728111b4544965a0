package io.ringfence.internal.replica.table;

import io.ringfence.api.internal.Partition;
import io.ringfence.internal.replica.context.GroupContext;
import io.ringfence.internal.replica.context.GroupEffects;
import io.ringfence.internal.replica.context.PublishedState;
import io.ringfence.internal.replica.entity.EntityRange;
import io.ringfence.internal.replica.entity.EntityStorage;
import io.ringfence.internal.replica.entity.FeedEntries;
import io.ringfence.internal.replica.entity.StoredEntity;
import io.ringfence.internal.replica.entity.levels.FeedRecord;
import io.ringfence.internal.replica.entity.store.EntityMap;
import io.ringfence.internal.replica.entity.store.Splice;
import io.ringfence.internal.replica.feed.FeedReader;
import io.ringfence.internal.replica.table.TablePosition.Progress;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.internal.Founding;
import io.ringfence.protocol.internal.TypeShape;
import io.ringfence.protocol.internal.effects.StateUnavailable;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.log.Log;
import io.ringfence.protocol.internal.partition.Handover;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Reads what the local replica has applied, for one table. Its results are copies, so a slow
 * database keeps no log and no state in the heap. It may wait for the disk.
 */
final class PartitionReader {
    /** The rows or the entities that one transaction of a refill compares. */
    static final int PAGE_KEYS = 1_000;

    private static final int BATCH_ENTRIES = 4_096;

    /** For a batch, and again for a page. The partitions divide it. */
    private static final int BYTES = 1 << 20;

    private static final int BYTES_MIN = 64 << 10;

    private static final Duration RECHECK = Duration.ofSeconds(1);

    /** The state after an entry, and a log that has this entry. */
    private record Applied(FeedReader feed, EntityMap entities, Founding founding) {
        EntryId at() {
            return feed.at();
        }

        Log log() {
            return feed.log();
        }

        TypeShape shape() {
            return log().shape(at().index());
        }

        Progress progress() {
            return Progress.at(at(), log().stampAt(at().index()));
        }
    }

    /**
     * The entries of a batch. The feed has only those of the table's kind.
     *
     * @param end the entry up to which they are complete
     */
    private record Slice(List<Entry> entries, Progress end) {}

    private final GroupContext shared;
    private final Partition partition;
    private final TableDefinition<?> table;
    private final String name;
    private final String kind;
    private final String prefix;
    private final int bytesMax;

    /** The last entry whose state was no longer available. It counts as dropped from the log. */
    private volatile Progress lost = Progress.NONE;

    PartitionReader(
            GroupContext shared, Partition partition, TableDefinition<?> table, String kind) {
        this.table = table;
        this.name = GroupEffects.TABLE + table.name();
        this.shared = shared;
        this.partition = partition;
        this.kind = kind;
        this.prefix = kind + '/';
        this.bytesMax = Math.max(BYTES_MIN, BYTES / partition.count());
    }

    /** Waits for the epoch's first entry, so that no earlier leader has written a later one. */
    private Applied applied(EntryId token) throws InterruptedException {
        PublishedState published = shared.published();
        Index from = token.index();
        while (true) {
            if (!published.awaitState(from, RECHECK)) continue;
            Optional<PublishedState.AppliedState> state =
                    published.state().filter(now -> !now.at().index().isBefore(token.index()));
            if (state.isEmpty()) continue;
            EntryId at = state.get().at();
            // A committed entry is applied before the replica has written it (ADR 0031).
            published.await(
                    () -> log().holds(at) || log().base().index().isAfter(at.index()), RECHECK);
            var replica = published.replica().orElseThrow().state();
            if (replica.log().holds(at)) {
                EntityMap entities = (EntityMap) state.get().state();
                var segments = ((EntityStorage) shared.storage()).files().current();
                var feed = new FeedReader(at, state.get().effects(), replica.log(), segments);
                return new Applied(feed, entities, replica.founding().orElseThrow());
            }
            // If a snapshot has replaced the entry, only a later state will do.
            from = replica.log().base().index().max(token.index());
        }
    }

    private Log log() {
        return shared.published().replica().orElseThrow().state().log();
    }

    /** A table without a history refills instead of reading the feed. */
    private Optional<KeptDecisions> kept(Applied now) {
        return table.history().flatMap(any -> KeptDecisions.of(now.feed(), name, kind));
    }

    /** The shape that is active after the applied entries. */
    TypeShape shape(EntryId token) throws InterruptedException {
        return applied(token).shape();
    }

    TableClaim claim(EntryId token, TableClaim.Writer writer, boolean accepted)
            throws InterruptedException {
        Applied now = applied(token);
        EntryId origin = now.founding().origin();
        String owner = now.founding().group().toString();
        boolean handedOver = Handover.of(shared.effects().pending(), origin, "").isPresent();
        var group = new TableClaim.Claimant(owner, partition.count(), origin, handedOver);
        Progress base = Progress.at(now.log().base(), now.log().origin().stampMillis());
        if (lost.index() > base.index()) base = lost;
        Optional<KeptDecisions> kept = kept(now);
        boolean complete = kept.filter(all -> all.history().isComplete()).isPresent();
        var span =
                new TableClaim.Span(base, now.progress(), kept.map(KeptDecisions::start), complete);
        return new TableClaim(group, span, writer, table.history().isPresent(), accepted);
    }

    /**
     * False if a copy of this group's disks, or a later leader, has written the position. An entry
     * that the log has dropped can only be compared with the base, and with the feed.
     */
    boolean isOwn(EntryId token, TablePosition position) throws InterruptedException {
        Applied now = applied(token);
        EntryId entry = position.entry();
        if (entry.index().isAfter(now.at().index())) return false;
        Optional<KeptDecisions> kept = kept(now).filter(any -> position.history());
        // A leader whose log had dropped that entry did not know its time.
        if (kept.filter(all -> all.history().floor().equals(entry)).isPresent()) return true;
        if (!entry.index().isAfter(now.log().base().index())) {
            return entry.compareTo(now.log().base()) <= 0
                    && kept.map(all -> all.agreesWith(position)).orElse(true);
        }
        return now.log().holds(entry)
                && now.log().stampAt(entry.index()) == position.progress().stampMillis();
    }

    /**
     * The next batch; empty if neither the log nor the feed has the decisions after that position,
     * or if another shape has been activated.
     *
     * @param entriesMax is lowered after a failure, to get past the entries before its cause. It
     *     also limits a page of entities, which may have been too slow
     * @param page present to continue the refill: the next keys of the table during its sweep
     */
    Optional<Batch> read(
            EntryId token,
            TablePosition from,
            TypeShape shape,
            int entriesMax,
            Optional<List<String>> page)
            throws InterruptedException {
        Applied now = applied(token);
        if (!now.shape().hasTypesOf(shape)) return Optional.empty();
        int count = Math.min(entriesMax, BATCH_ENTRIES);
        Slice slice =
                now.log().holds(from.entry())
                        ? fromLog(now, from.progress(), count)
                        : fromFeed(now, from.entry(), count).orElse(null);
        if (slice == null) return Optional.empty();
        List<LoggedDecision> decisions = decisions(slice);
        boolean behind = slice.end().index() < now.at().index().value();
        Progress progress = progress(from.progress(), slice.end(), decisions, behind);
        Refill refill = from.refill();
        List<String> swept = List.of();
        List<EntityRange.Item> filled = List.of();
        if (page.isPresent() && !behind && refill.sweeps()) {
            List<String> keys = page.get();
            swept = withoutEntity(now.entities(), keys);
            String last = keys.size() < PAGE_KEYS ? null : keys.get(keys.size() - 1);
            refill = refill.afterPage(last, keys.size());
        } else if (page.isPresent() && !behind) {
            String after = SqlText.keyOf(refill.after());
            int limit = Math.min(entriesMax, PAGE_KEYS);
            EntityRange range = EntityRange.read(now.entities(), kind, "", after, limit, bytesMax);
            filled = range.items();
            String last = range.more() ? SqlText.key(range.lastKey()) : null;
            refill = refill.afterPage(last, filled.size());
        }
        return Optional.of(
                new Batch(from, from.with(progress, refill), decisions, swept, filled, behind));
    }

    private Slice fromLog(Applied now, Progress from, int entriesMax) {
        int count = (int) Math.min(now.at().index().value() - from.index(), entriesMax);
        List<Entry> entries = now.log().slice(Index.of(from.index() + 1), count, bytesMax);
        return entries.isEmpty() ? new Slice(entries, from) : upToTheLast(entries);
    }

    private static Slice upToTheLast(List<Entry> entries) {
        Entry last = entries.get(entries.size() - 1);
        return new Slice(entries, Progress.at(last.id(), last.stampMillis()));
    }

    private Optional<Slice> fromFeed(Applied now, EntryId from, int entriesMax) {
        KeptDecisions kept = kept(now).orElse(null);
        if (kept == null || !kept.history().keepsAllAfter(from)) return Optional.empty();
        Iterator<FeedRecord> records = kept.after(from);
        List<Entry> entries = new ArrayList<>();
        for (long bytes = 0;
                bytes < bytesMax && entries.size() < entriesMax && records.hasNext(); ) {
            FeedRecord next = records.next();
            entries.add(FeedEntries.entryOf(next));
            bytes += next.event().event().size();
        }
        Slice slice = records.hasNext() ? upToTheLast(entries) : new Slice(entries, now.progress());
        // The segments may be newer than the state, and lack what an operator has skipped since.
        return isKept(from) ? Optional.of(slice) : Optional.empty();
    }

    /** Whether the newest state keeps the decisions after that entry for the history. */
    boolean isKept(EntryId from) {
        return table.history()
                .flatMap(any -> shared.published().state())
                .flatMap(newest -> HistoryStream.of(newest.effects(), name, kind))
                .filter(history -> history.keepsAllAfter(from))
                .isPresent();
    }

    private List<LoggedDecision> decisions(Slice slice) {
        List<LoggedDecision> decisions = new ArrayList<>();
        for (Entry each : slice.entries()) {
            LoggedDecision.of(each, prefix, this::stateAfter).ifPresent(decisions::add);
        }
        return decisions;
    }

    /** Some of the next decisions that the feed has after that entry. */
    List<LoggedDecision> keptAfter(EntryId token, EntryId from) throws InterruptedException {
        return fromFeed(applied(token), from, PAGE_KEYS).map(this::decisions).orElse(List.of());
    }

    /** Asks the newest state, so that a batch holds none. */
    private byte[] stateAfter(Progress entry, String id, Splice splice) {
        Object now =
                shared.published()
                        .state()
                        .orElseThrow(() -> new StateUnavailable("the replica has no state"))
                        .state();
        Optional<byte[]> state = ((EntityMap) now).stateAfter(id, splice);
        if (state.isPresent()) return state.get();
        lost = entry;
        throw new StateUnavailable(
                "a snapshot has replaced the state after the entry "
                        + entry.index()
                        + ", so the table will be refilled");
    }

    private Progress progress(
            Progress before, Progress end, List<LoggedDecision> decisions, boolean behind) {
        return new Progress(
                end.epoch(),
                end.index(),
                end.stampMillis(),
                decisions.isEmpty()
                        ? before.changedMillis()
                        : decisions.get(decisions.size() - 1).stampMillis(),
                !behind && shared.effects().pending().isFrozen());
    }

    /**
     * Those of this partition's keys that have no state. It scans instead of looking each key up,
     * which would evict the entities that commands use from the cache.
     */
    private List<String> withoutEntity(EntityMap entities, List<String> columns) {
        TreeSet<String> ids = new TreeSet<>();
        for (String column : columns) {
            String id = prefix + SqlText.keyOf(column);
            if (Partition.of(id, partition.count()) == partition.number()) ids.add(id);
        }
        Set<String> absent = new HashSet<>();
        while (!ids.isEmpty()) {
            Iterator<Map.Entry<String, byte[]>> rest = entities.from(ids.first());
            // A table that lacks many entities would make one scan arbitrarily long.
            for (int read = 0; !ids.isEmpty() && read < 64 * PAGE_KEYS; read++) {
                Map.Entry<String, byte[]> next = rest.hasNext() ? rest.next() : null;
                while (!ids.isEmpty()
                        && (next == null || ids.first().compareTo(next.getKey()) < 0)) {
                    absent.add(ids.pollFirst());
                }
                if (next != null
                        && ids.remove(next.getKey())
                        && StoredEntity.of(next.getValue()).state().length == 0) {
                    absent.add(next.getKey());
                }
            }
        }
        return columns.stream()
                .map(SqlText::keyOf)
                .filter(key -> absent.contains(prefix + key))
                .toList();
    }
}
