package io.ringfence.protocol.internal.message;

import java.util.Optional;

/**
 * What a node last measured of its heap.
 *
 * @param liveBytes what a full garbage collection would leave
 * @param maxBytes the size of the heap
 * @param fullBytes the mark above which the node is full; 0 if the marks are off
 * @param measuring whether the node may be full without knowing it yet. Only a leader on the same
 *     node is told, and waits
 * @param disk present if the level is that of the node's disk
 */
public record HeapReading(
        HeapLevel level,
        long liveBytes,
        long maxBytes,
        long fullBytes,
        boolean measuring,
        Optional<Disk> disk) {
    /** Stands for a node that has room, and for one of an earlier build: neither sends figures. */
    public static final HeapReading ROOM = new HeapReading(HeapLevel.ROOM, 0, 0, 0);

    /**
     * A disk that is full while less than {@code neededBytes} are free.
     *
     * @param largest names the largest backlog or retention, with its size; empty without one
     */
    public record Disk(String directory, long freeBytes, long neededBytes, String largest) {
        public Disk(String directory, long freeBytes, long neededBytes) {
            this(directory, freeBytes, neededBytes, "");
        }

        public String describe() {
            return "the disk of "
                    + directory
                    + " has "
                    + (freeBytes >> 20)
                    + " MiB free, and snapshots and the database need "
                    + (neededBytes >> 20)
                    + " MiB"
                    + (largest.isEmpty() ? "" : "; " + largest);
        }
    }

    public HeapReading {
        if (liveBytes < 0 || maxBytes < 0 || fullBytes < 0) {
            throw new IllegalArgumentException(
                    "invalid heap reading: "
                            + (liveBytes + " of " + maxBytes + " bytes, full at " + fullBytes));
        }
    }

    public HeapReading(HeapLevel level, long liveBytes, long maxBytes, long fullBytes) {
        this(level, liveBytes, maxBytes, fullBytes, false);
    }

    public HeapReading(
            HeapLevel level, long liveBytes, long maxBytes, long fullBytes, boolean measuring) {
        this(level, liveBytes, maxBytes, fullBytes, measuring, Optional.empty());
    }

    public HeapReading whileMeasuring() {
        return new HeapReading(level, liveBytes, maxBytes, fullBytes, true, disk);
    }

    /** With the level of the disk, if that is higher. */
    public HeapReading with(HeapLevel ofDisk, Disk figures) {
        if (level.isAtLeast(ofDisk)) return this;
        return new HeapReading(
                ofDisk, liveBytes, maxBytes, fullBytes, measuring, Optional.of(figures));
    }

    /** Whether a leader has no use for the figures. */
    public boolean hasRoom() {
        return level == HeapLevel.ROOM && !measuring;
    }

    /** The live share of the heap, rounded. */
    public int percent() {
        return maxBytes == 0 ? 0 : (int) Math.round(100.0 * liveBytes / maxBytes);
    }
}
