package io.ringfence.entity.internal.store;

import io.ringfence.entity.internal.store.EntityPages.Cursor;
import io.ringfence.protocol.effects.StateUnavailable;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.function.Supplier;

/**
 * Merges the changes of a state with the replica's table, in the order of the ids. It continues in
 * the next table after a switch, so it keeps no file open and may be abandoned. Blocks.
 */
@SuppressWarnings("ReferenceEquality") // tables and cursors have an identity
final class EntityScan implements Iterator<Map.Entry<String, byte[]>>, EntityPages.Sorted {
    private final MergedChanges changes;
    private final Supplier<EntityTable> tables;
    private final Cursor stored = new Cursor();

    /** The next change; null after the last. */
    private Cursor changed;

    private EntityTable table;
    private int nextPage;
    private boolean tableEnded;

    /** The least key that the next page may contribute. */
    private byte[] resumeKey;

    private Cursor peeked;

    /**
     * @param tables supplies a table that fits the changes, or null if they are complete
     */
    EntityScan(byte[] fromKey, MergedChanges changes, Supplier<EntityTable> tables) {
        this.changes = changes;
        this.tables = tables;
        this.resumeKey = fromKey;
        this.changed = changes.next();
    }

    @Override
    public Cursor peek() {
        while (peeked == null) {
            while (!stored.isValid() && !tableEnded) readPage();
            if (tableEnded && changed == null) return null;
            int order = order();
            if (order == 0) skipStored();
            if (order < 0) peeked = stored;
            else if (changes.isDeletion()) changed = changes.next();
            else peeked = changed;
        }
        return peeked;
    }

    private int order() {
        if (tableEnded) return 1;
        return changed == null ? -1 : stored.compareTo(changed);
    }

    @Override
    public void skip() {
        if (peeked == stored) skipStored();
        else changed = changes.next();
        peeked = null;
    }

    private void skipStored() {
        stored.advance();
        if (stored.isValid()) return;
        byte[] last = stored.key();
        resumeKey = Arrays.copyOf(last, last.length + 1);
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
