package io.ringfence.internal.replica.entity;

import io.ringfence.api.internal.codec.KnownJson;
import io.ringfence.entity.internal.Kind;
import io.ringfence.internal.replica.memory.NodeHeap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The decoded states of the large entities that a node has last used (ADR 0091). A state is used
 * only if its bytes are the stored ones, so a rejection or a lost epoch invalidates nothing.
 * Thread-safe.
 */
public final class DecodedStates implements NodeHeap.Borrower {
    /** The objects of a typical state take three times as much heap as its JSON. */
    private static final int OBJECTS_PER_BYTE = 3;

    private static final int OVERHEAD_BYTES = 1 << 10;

    private record Key(Kind<?, ?, ?, ?> kind, String id) {}

    /** The versions of one entity. They share objects, so the lock covers all use of them. */
    static final class Slot<S> {
        final ReentrantLock lock = new ReentrantLock();

        /** That of the last decision, which may not be committed yet; may be null. */
        KnownJson<S> decided;

        /** That of the last query, or the one before the last decision; may be null. */
        KnownJson<S> applied;

        boolean queried;

        /** Whether no code of the user has had the decided state, or a part of it. */
        boolean untouched;

        /** Both were decoded with these: see {@code Revisions.defaults}. */
        Object defaults;

        private final Key key;

        /** Guarded by the cache. */
        private long bytes;

        private Slot(Key key) {
            this.key = key;
        }
    }

    private final long shareBytes;
    private final long bytesMax;
    private final Map<Key, Slot<?>> slots = new LinkedHashMap<>(16, 0.75f, true);
    private long limitBytes;
    private long bytes;

    /**
     * @param shareBytes what the states may always take
     * @param bytesMax what they may take while the heap has room
     */
    public DecodedStates(long shareBytes, long bytesMax) {
        this.shareBytes = shareBytes;
        this.bytesMax = bytesMax;
        this.limitBytes = shareBytes;
    }

    @SuppressWarnings("unchecked") // the kind in the key has that type of state
    synchronized <S> Slot<S> slot(Kind<S, ?, ?, ?> kind, String id) {
        return (Slot<S>) slots.computeIfAbsent(new Key(kind, id), Slot::new);
    }

    /** Counts what the slot holds, unless it has been evicted. The caller has its lock. */
    @SuppressWarnings("ReferenceEquality") // the key may have a new slot
    synchronized void update(Slot<?> slot) {
        if (slots.get(slot.key) != slot) return;
        int decided = slot.decided == null ? 0 : slot.decided.bytes().length;
        int applied = slot.applied == null ? 0 : slot.applied.bytes().length;
        bytes -= slot.bytes;
        if (decided + applied == 0) {
            slots.remove(slot.key);
            return;
        }
        slot.bytes = OVERHEAD_BYTES + (1L + OBJECTS_PER_BYTE) * (decided + applied);
        bytes += slot.bytes;
        evict();
    }

    synchronized void clear() {
        slots.clear();
        bytes = 0;
    }

    /** A single state may always borrow, so that one hot entity stays quick. */
    private void evict() {
        if (bytes <= limitBytes) return;
        Iterator<Slot<?>> oldest = slots.values().iterator();
        while (bytes > (slots.size() > 1 ? limitBytes : bytesMax)) {
            bytes -= oldest.next().bytes;
            oldest.remove();
        }
    }

    @Override
    public synchronized long borrowedBytes() {
        return Math.max(0, bytes - shareBytes);
    }

    @Override
    public synchronized void lend(long spareBytes) {
        limitBytes = Math.max(shareBytes, Math.min(bytesMax, bytes + spareBytes));
    }

    @Override
    public synchronized void giveBack() {
        limitBytes = shareBytes;
        evict();
    }
}
