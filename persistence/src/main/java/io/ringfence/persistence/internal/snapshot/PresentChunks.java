package io.ringfence.persistence.internal.snapshot;

import java.util.BitSet;

/** The chunks of a snapshot that a store has. It does not say whether they are intact. */
public final class PresentChunks {
    private final ChunkedSnapshot snapshot;
    private final BitSet held;

    public PresentChunks(ChunkedSnapshot snapshot, BitSet held) {
        this.snapshot = snapshot;
        this.held = held;
    }

    public ChunkedSnapshot snapshot() {
        return snapshot;
    }

    public boolean holds(int number) {
        return held.get(number);
    }

    public int count() {
        return held.cardinality();
    }

    /** The chunk at which a transfer resumes; the chunk count if none is missing. */
    public int firstMissing() {
        return held.nextClearBit(0);
    }

    /** Whether no chunk is missing. */
    public boolean whole() {
        return firstMissing() == snapshot.chunks();
    }

    @Override
    public String toString() {
        return count() + " of " + snapshot.chunks() + " chunks of " + snapshot;
    }
}
