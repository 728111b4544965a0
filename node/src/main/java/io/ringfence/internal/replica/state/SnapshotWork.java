package io.ringfence.internal.replica.state;

import io.ringfence.protocol.internal.log.Snapshot;
import java.util.function.UnaryOperator;

/**
 * One snapshot in progress, as a storage with files sees it. Thread-safe. The defaults are for work
 * that no actor waits for.
 */
public interface SnapshotWork {
    SnapshotWork NONE = new SnapshotWork() {};

    /** Throws {@link java.util.concurrent.CancellationException} if the snapshot was cancelled. */
    default void requireWanted() {}

    /** Throws if the disk has no room for that much more in the database, and in files. Blocks. */
    default void requireRoom(long chunkBytes, long fileBytes) {}

    /**
     * @param part of the whole work, from 0 to 1
     * @param fileBytes what its files take by now
     */
    default void advanced(double part, long fileBytes) {}

    /** The function adds the segments to the description of the snapshot's head. */
    default void describe(UnaryOperator<Snapshot> whole) {}
}
