package io.ringfence.entity.internal.store;

import io.ringfence.entity.internal.store.EntityPages.Cursor;
import java.util.List;

/** The newest change of each entity among several {@link SortedChanges}. Not thread-safe. */
final class MergedChanges {
    private final List<SortedChanges> runs;

    /** The next change of each run; null after its last. */
    private final Cursor[] heads;

    /** The run of the change that was returned last, or -1. */
    private int current = -1;

    /** The newest run comes first. */
    MergedChanges(List<SortedChanges> runs) {
        this.runs = runs;
        this.heads = runs.stream().map(SortedChanges::next).toArray(Cursor[]::new);
    }

    /** The next change, which is valid until the next call; null after the last. */
    Cursor next() {
        if (current >= 0) skip();
        current = -1;
        for (int i = 0; i < heads.length; i++) {
            if (heads[i] == null) continue;
            if (current < 0 || heads[i].compareTo(heads[current]) < 0) current = i;
        }
        return current < 0 ? null : heads[current];
    }

    private void skip() {
        for (int i = heads.length - 1; i >= current; i--) {
            if (i == current || (heads[i] != null && heads[i].compareTo(heads[current]) == 0)) {
                heads[i] = runs.get(i).next();
            }
        }
    }

    /** Whether the change that {@link #next} has returned deletes its entity. */
    boolean isDeletion() {
        return runs.get(current).isDeletion();
    }
}
