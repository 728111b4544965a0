package io.ringfence.entity.internal.store;

import io.ringfence.protocol.effects.StateUnavailable;

/**
 * The entities of one snapshot, in sorted {@link EntityPages} outside the heap. Immutable and
 * thread-safe. A read blocks, and may throw {@link StateUnavailable}.
 */
public interface EntityTable {
    /** What all states of one replica share. Thread-safe. */
    interface Source {
        /** The table of the replica's newest snapshot; null if there is none. */
        EntityTable current();

        /** How many bytes of the newest changes may stay in the heap although a table has them. */
        long keptBytes();
    }

    /** The number of changes that led to these entities. */
    long count();

    /** Null if there is no such entity. */
    byte[] get(String id);

    /** Whether {@link #get} would not block. */
    boolean isInMemory(String id);

    int pages();

    /** The last page whose first key is not after that key; -1 if there is none. */
    int pageOf(byte[] key);

    /** If the page is damaged, this waits for an attempt to replace the table before it throws. */
    byte[] page(int number);
}
