package io.ringfence.internal.replica.core;

/** Tells a snapshot in progress whether it would take the last space of the disk (ADR 0078). */
interface SnapshotRoom {
    /** The snapshot was given up. */
    final class Exhausted extends RuntimeException {
        Exhausted() {
            super("the disk has no room for it");
        }
    }

    /**
     * Blocks.
     *
     * @param chunkBytes what is written to the database next
     * @param fileBytes what a file of entities would take afterwards
     */
    boolean fits(long chunkBytes, long fileBytes);
}
