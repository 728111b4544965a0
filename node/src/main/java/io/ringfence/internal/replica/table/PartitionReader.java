package io.ringfence.internal.replica.table;

import io.ringfence.api.internal.Partition;
import io.ringfence.internal.replica.context.GroupContext;
import io.ringfence.internal.replica.context.PublishedState;
import io.ringfence.internal.replica.entity.EntityRange;
import io.ringfence.internal.replica.entity.StoredEntity;
import io.ringfence.internal.replica.entity.store.EntityMap;
import io.ringfence.internal.replica.entity.store.Splice;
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
    private record Applied(EntryId at, EntityMap entities, Log log, Founding founding) {
        TypeShape shape() {
            return log.shape(at.index());
        }
    }

    private final GroupContext shared;
    private final Partition partition;
    private final String kind;
    private final String prefix;
    private final int bytesMax;

    /** The last entry whose state was no longer available. It counts as dropped from the log. */
    private volatile Progress lost = Progress.NONE;

    PartitionReader(GroupContext shared, Partition partition, String kind) {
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
                return new Applied(at, entities, replica.log(), replica.founding().orElseThrow());
            }
            // If a snapshot has replaced the entry, only a later state will do.
            from = replica.log().base().index().max(token.index());
        }
    }

    private Log log() {
        return shared.published().replica().orElseThrow().state().log();
    }

    /** The shape that is active after the applied entries. */
    TypeShape shape(EntryId token) throws InterruptedException {
        return applied(token).shape();
    }

    TableClaim claim(EntryId token, TableClaim.Writer writer, boolean history, boolean accepted)
            throws InterruptedException {
        Applied now = applied(token);
        EntryId origin = now.founding().origin();
        String owner = now.founding().group().toString();
        boolean handedOver = Handover.of(shared.effects().pending(), origin, "").isPresent();
        var group = new TableClaim.Claimant(owner, partition.count(), origin, handedOver);
        Progress base = Progress.at(now.log().base(), now.log().origin().stampMillis());
        if (lost.index() > base.index()) base = lost;
        Progress applied = Progress.at(now.at(), now.log().stampAt(now.at().index()));
        return new TableClaim(group, new TableClaim.Span(base, applied), writer, history, accepted);
    }

    /**
     * False if a copy of this group's disks, or a later leader, has written the position. An entry
     * that the log has dropped can only be compared with the base.
     */
    boolean isOwn(EntryId token, TablePosition position) throws InterruptedException {
        Applied now = applied(token);
        EntryId entry = position.entry();
        if (entry.index().isAfter(now.at().index())) return false;
        if (!entry.index().isAfter(now.log().base().index())) {
            return entry.compareTo(now.log().base()) <= 0;
        }
        return now.log().holds(entry)
                && now.log().stampAt(entry.index()) == position.progress().stampMillis();
    }

    /**
     * The next batch; empty if the log no longer has the entries after that position, or if another
     * shape has been activated.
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
        if (!now.log().holds(from.entry()) || !now.shape().hasTypesOf(shape)) {
            return Optional.empty();
        }
        long waiting = now.at().index().minus(from.entry().index());
        int count = (int) Math.min(waiting, Math.min(entriesMax, BATCH_ENTRIES));
        List<Entry> entries = now.log().slice(from.entry().index().next(), count, bytesMax);
        List<LoggedDecision> decisions = new ArrayList<>();
        for (Entry each : entries) {
            LoggedDecision.of(each, prefix, this::stateAfter).ifPresent(decisions::add);
        }
        boolean behind = entries.size() < waiting;
        Progress progress = progress(from.progress(), entries, decisions, behind);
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
            Progress before, List<Entry> entries, List<LoggedDecision> decisions, boolean behind) {
        Entry last = entries.isEmpty() ? null : entries.get(entries.size() - 1);
        return new Progress(
                last == null ? before.epoch() : last.epoch().value(),
                last == null ? before.index() : last.index().value(),
                last == null ? before.stampMillis() : last.stampMillis(),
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
