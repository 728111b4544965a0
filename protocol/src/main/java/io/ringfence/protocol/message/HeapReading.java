package io.ringfence.protocol.message;

/**
 * What a node last measured of its heap.
 *
 * @param liveBytes what a full garbage collection would leave
 * @param maxBytes the size of the heap
 * @param fullBytes the mark above which the node is full; 0 if the marks are off
 * @param measuring whether the node may be full without knowing it yet. Only a leader on the same
 *     node is told, and waits
 */
public record HeapReading(
        HeapLevel level, long liveBytes, long maxBytes, long fullBytes, boolean measuring) {
    /** Stands for a node that has room, and for one of an earlier build: neither sends figures. */
    public static final HeapReading ROOM = new HeapReading(HeapLevel.ROOM, 0, 0, 0);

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

    public HeapReading whileMeasuring() {
        return new HeapReading(level, liveBytes, maxBytes, fullBytes, true);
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
