package io.ringfence.internal.replica.entity.store;

import io.ringfence.internal.replica.entity.levels.EntityPages;
import io.ringfence.internal.replica.entity.levels.FeedLayout;
import io.ringfence.internal.replica.entity.levels.FeedRecord;
import io.ringfence.internal.replica.entity.levels.IdempotencyRecord;
import io.ringfence.internal.replica.entity.levels.Run;
import io.ringfence.internal.replica.entity.levels.SegmentLayout;
import io.ringfence.persistence.internal.snapshot.ChunkedSnapshot;
import io.ringfence.protocol.internal.effects.EventId;
import io.ringfence.protocol.internal.effects.FeedStream;
import java.util.Iterator;

/**
 * The segments of one snapshot, as the states read them. Thread-safe. A read blocks, and may throw
 * {@link StateUnavailable}.
 */
public final class EntityTable {
    /** What all states of one replica share. Thread-safe. */
    interface Source {
        /** The table of the replica's newest snapshot; null if there is none. */
        EntityTable current();

        /** How many bytes of the newest changes may stay in the heap although a table has them. */
        long keptBytes();
    }

    private final EntityFiles files;
    private final ChunkedSnapshot snapshot;
    private final SegmentLayout layout;
    private final boolean segmented;
    private final EntityCache values = new EntityCache();
    private volatile SegmentCache cache;

    /**
     * @param segmented false if the snapshot has data format 4, so that the segments are only this
     *     replica's copy of it
     * @param previous lends its cache; may be null
     */
    EntityTable(
            EntityFiles files,
            ChunkedSnapshot snapshot,
            SegmentLayout layout,
            boolean segmented,
            EntityTable previous) {
        this.files = files;
        this.snapshot = snapshot;
        this.layout = layout;
        this.segmented = segmented;
        this.cache =
                new SegmentCache(
                        layout,
                        files.repair().mendingLater(),
                        files.keptBytes(),
                        previous == null ? null : previous.cache);
    }

    /** Reads ahead what the first requests after a snapshot would all wait for. Blocks. */
    void succeed(EntityTable previous) {
        cache.succeed(previous.cache);
    }

    ChunkedSnapshot snapshot() {
        return snapshot;
    }

    SegmentLayout layout() {
        return layout;
    }

    boolean isSegmented() {
        return segmented;
    }

    /** The number of changes that led to these entities. */
    long count() {
        return layout.count();
    }

    EntityMap state() {
        return EntityMap.over(files, count(), StoredTimers.unread(layout.timers()));
    }

    /** The limit falls when another group starts. */
    private SegmentCache cache() {
        SegmentCache now = cache;
        long keptBytes = files.keptBytes();
        if (!now.fits(keptBytes)) {
            now = new SegmentCache(layout, files.repair().mendingLater(), keptBytes, now);
            cache = now;
        }
        return now;
    }

    /** Null if there is no such entity. */
    byte[] get(String id) {
        return get(id, true);
    }

    /** Like {@link #get}, but evicts no value that a decision is about to read. */
    byte[] peek(String id) {
        return get(id, false);
    }

    private byte[] get(String id, boolean remembers) {
        SegmentCache segments = cache();
        if (IdempotencyRecord.isKey(id)) return record(id, segments);
        EntityCache.Value cached = segments.keepsPages() ? null : values.get(id);
        if (cached != null) return cached.bytes();
        byte[] key = EntityPages.key(id);
        if (!segments.isInMemory(key)) files.beforeRead();
        byte[] value = segments.get(key);
        if (remembers && !segments.keepsPages()) remember(id, new EntityCache.Value(id, value));
        return value;
    }

    private byte[] record(String id, SegmentCache segments) {
        byte[] key = EntityPages.key(id);
        if (segments.lacksRecord(key)) return null;
        EntityCache.Value cached = values.get(id);
        if (cached != null) return cached.bytes();
        files.beforeRead();
        return segments.record(key);
    }

    /** Beside pages, the few records stay that decisions are about to read. */
    void remember(String id, EntityCache.Value value) {
        if (!cache.keepsPages()) values.put(id, value, files.keptBytes() / 2);
        else if (IdempotencyRecord.isKey(id)) values.put(id, value, 0);
    }

    /** Whether {@link #get} would not block. */
    boolean isInMemory(String id) {
        SegmentCache segments = cache();
        if (IdempotencyRecord.isKey(id)) {
            return segments.lacksRecord(EntityPages.key(id)) || values.get(id) != null;
        }
        if (!segments.keepsPages()) return values.get(id) != null;
        return segments.isComplete() || segments.isInMemory(EntityPages.key(id));
    }

    /** The records of the feed that this snapshot has. */
    public FeedLayout feed() {
        return layout.feed();
    }

    /** Those of that stream after the id. Waits for the repair of a damaged segment. */
    public Iterator<FeedRecord> recordsAfter(FeedStream stream, EventId id) {
        return feed().after(stream, id, files.repair().mendingNow());
    }

    /** Bypasses the caches, and waits for the repair of a damaged segment. */
    Run from(byte[] key) {
        return layout.from(key, files.repair().mendingNow());
    }
}
