package io.ringfence.internal.replica.state;

import java.util.concurrent.Executor;

/**
 * A change for watches that is computed only on demand. It depends on the replica's files, so it
 * has to be computed before a snapshot that contains its entry replaces those. Thread-safe.
 */
public interface DeferredChange<R> {
    /** The change without its large part. The same watches match it. */
    R head();

    /** What the large part adds to the encoded head, at most. */
    int deferredBytes();

    /** An estimate of what this instance keeps in the heap. */
    int heapBytes();

    /** Whether {@link #whole} needs no disk. */
    boolean isInMemory();

    /** Its threads may block. */
    Executor threads();

    /** May throw {@code StateUnavailable}. */
    R whole();
}
