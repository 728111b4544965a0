package io.ringfence.entity.internal.store;

import io.ringfence.entity.internal.store.EntityPages.Cursor;
import io.ringfence.protocol.effects.StateUnavailable;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.function.Supplier;

/**
 * Merges the changes of a state with the replica's table, in the order of the ids. It continues in
 * the next table after a switch, so it keeps no file open and may be abandoned. Blocks.
 */
@SuppressWarnings("ReferenceEquality") // tables and cursors have an identity
final class EntityScan implements Iterator<Map.Entry<String, byte[]>> {
    private final List<Map.Entry<String, byte[]>> changes;
    private final Supplier<EntityTable> tables;
    private final Cursor stored = new Cursor();
    private final Cursor changed = new Cursor();
    private int nextChange;

    /** The key of the next change; null after the last. */
    private byte[] changedKey;

    private EntityTable table;
    private int nextPage;
    private boolean tableEnded;

    /** The least key that the next page may contribute. */
    private byte[] resumeKey;

    private Cursor peeked;

    /**
     * @param changes sorted, with the newest first among those of one id
     * @param tables supplies a table that fits the changes, or null if they are complete
     */
    EntityScan(String from, List<Map.Entry<String, byte[]>> changes, Supplier<EntityTable> tables) {
        this.changes = changes;
        this.tables = tables;
        this.resumeKey = EntityPages.key(from);
        this.changedKey = keyOfNextChange();
    }

    /** The next entity, which is valid until {@link #skip}; null after the last. */
    Cursor peek() {
        while (peeked == null) {
            while (!stored.isValid() && !tableEnded) readPage();
            if (tableEnded && changedKey == null) return null;
            int order = order();
            if (order == 0) skipStored();
            peeked = order < 0 ? stored : takeChange();
        }
        return peeked;
    }

    private int order() {
        if (tableEnded) return 1;
        return changedKey == null ? -1 : stored.compareTo(changedKey);
    }

    void skip() {
        if (peeked == stored) skipStored();
        peeked = null;
    }

    private void skipStored() {
        stored.advance();
        if (stored.isValid()) return;
        byte[] last = stored.key();
        resumeKey = Arrays.copyOf(last, last.length + 1);
    }

    /** Null for a deletion. */
    private Cursor takeChange() {
        Map.Entry<String, byte[]> change = changes.get(nextChange++);
        while (nextChange < changes.size()
                && changes.get(nextChange).getKey().equals(change.getKey())) {
            nextChange++;
        }
        changed.set(changedKey, change.getValue());
        changedKey = keyOfNextChange();
        return change.getValue() == EntityMap.DELETED ? null : changed;
    }

    private byte[] keyOfNextChange() {
        if (nextChange == changes.size()) return null;
        return EntityPages.key(changes.get(nextChange).getKey());
    }

    /** A page is read before any change after the last page is taken, so no key comes twice. */
    private void readPage() {
        EntityTable now = tables.get();
        if (now != table) nextPage = Math.max(0, now.pageOf(resumeKey));
        table = now;
        tableEnded = now == null || nextPage == now.pages();
        if (tableEnded) return;
        try {
            byte[] page = now.page(nextPage);
            nextPage++;
            stored.open(page, page.length);
            while (stored.isValid() && stored.compareTo(resumeKey) < 0) stored.advance();
        } catch (StateUnavailable e) {
            if (tables.get() == now) throw e;
        }
    }

    @Override
    public boolean hasNext() {
        return peek() != null;
    }

    @Override
    public Map.Entry<String, byte[]> next() {
        if (!hasNext()) throw new NoSuchElementException();
        Map.Entry<String, byte[]> entity = Map.entry(peeked.id(), peeked.value());
        skip();
        return entity;
    }
}
