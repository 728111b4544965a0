package io.ringfence.internal.replica.entity.store;

import io.ringfence.internal.replica.entity.levels.Cursor;
import io.ringfence.internal.replica.entity.levels.MergedRuns;
import io.ringfence.internal.replica.entity.levels.Run;
import io.ringfence.protocol.internal.effects.StateUnavailable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;

/**
 * Merges the changes of a state with the replica's table, and includes deletions. It continues in
 * the next table after a switch, so it keeps no file and may be abandoned.
 */
@SuppressWarnings("ReferenceEquality") // tables have an identity
final class EntityScan implements Run {
    private final List<SortedChanges> changes;
    private final Supplier<EntityTable> tables;
    private EntityTable table;

    /** Null until the first read. */
    private Run merged;

    /** The last key that was passed, or else the first that is wanted. */
    private byte[] key;

    private int keyLength;
    private boolean passed;

    /**
     * @param changes the newest come first
     * @param tables supplies a table that fits the changes, or null if they are complete
     */
    EntityScan(byte[] fromKey, List<SortedChanges> changes, Supplier<EntityTable> tables) {
        this.changes = changes;
        this.tables = tables;
        this.key = fromKey.clone();
        this.keyLength = fromKey.length;
    }

    @Override
    public Cursor peek() {
        while (true) {
            if (merged == null) open();
            try {
                return merged.peek();
            } catch (StateUnavailable e) {
                if (tables.get() == table) throw e;
                merged = null;
            }
        }
    }

    private void open() {
        table = tables.get();
        byte[] from = Arrays.copyOf(Arrays.copyOf(key, keyLength), keyLength + (passed ? 1 : 0));
        List<Run> runs = new ArrayList<>();
        for (SortedChanges each : changes) runs.add(each.from(from));
        if (table != null) runs.add(table.from(from));
        merged = MergedRuns.of(runs);
    }

    @Override
    public void skip() {
        Cursor last = merged.peek();
        key = last.copyKeyTo(key);
        keyLength = last.keyLength();
        passed = true;
        merged.skip();
    }
}
