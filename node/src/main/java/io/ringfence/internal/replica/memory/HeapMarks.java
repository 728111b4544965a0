package io.ringfence.internal.replica.memory;

import io.ringfence.protocol.internal.message.HeapLevel;

/**
 * The sizes of the live heap at which a node changes its level. All follow from the full mark.
 *
 * @param fullBytes 0 if the marks are off
 */
record HeapMarks(long maxBytes, long fullBytes) {
    private static final int SPARE_DIVISOR = 12;

    static HeapMarks ofPercent(int fullPercent, long maxBytes) {
        return new HeapMarks(maxBytes, maxBytes / 100 * fullPercent);
    }

    boolean isOn() {
        return fullBytes > 0;
    }

    /** The distance between marks is counted in steps: 5 % of the heap by default. */
    long stepBytes() {
        return fullBytes / 14;
    }

    /** Above a high full mark the steps are smaller, so that all marks are within the heap. */
    private long aboveFull(int steps) {
        return fullBytes + steps * Math.min(stepBytes(), (maxBytes - fullBytes) / 6);
    }

    /** A node enters the level when its live heap is larger than this. */
    long bytes(HeapLevel level) {
        return switch (level) {
            case ROOM -> 0;
            case WARNING -> fullBytes - 4 * stepBytes();
            case GIVING_BACK -> fullBytes - 2 * stepBytes();
            case FULL -> fullBytes;
            case CRITICAL -> aboveFull(2);
        };
    }

    /**
     * Up to this size the heap lends its room. Growth until the next measurement causes no warning.
     */
    long lendingBytes() {
        return (isOn() ? bytes(HeapLevel.WARNING) : maxBytes / 2) - stepBytes();
    }

    /** The mark of the next level. */
    long nextBytes(HeapLevel level) {
        if (!isOn() || level == HeapLevel.CRITICAL) return Long.MAX_VALUE;
        return bytes(HeapLevel.of(level.number() + 1));
    }

    /** A suspicion above this size is confirmed at once, whatever that costs. */
    long urgentBytes(HeapLevel level) {
        if (!isOn() || level == HeapLevel.CRITICAL) return Long.MAX_VALUE;
        return aboveFull(level == HeapLevel.FULL ? 3 : 2);
    }

    /**
     * What a task may take for a moment without making the node full. A full node has a little too,
     * or it could not delete its old journal rows.
     */
    long spareBytes(long usedBytes) {
        long freeBytes = Math.max(0, maxBytes - usedBytes);
        if (!isOn()) return freeBytes;
        long belowMark = bytes(HeapLevel.GIVING_BACK) - usedBytes;
        return Math.min(freeBytes, Math.max(belowMark, maxBytes / SPARE_DIVISOR));
    }

    /** A node leaves a level one step below its mark, so that the level does not flap. */
    HeapLevel level(long liveBytes, HeapLevel before) {
        HeapLevel level = HeapLevel.ROOM;
        if (!isOn()) return level;
        for (HeapLevel each : HeapLevel.values()) {
            long margin = before.isAtLeast(each) ? stepBytes() : 0;
            if (liveBytes > bytes(each) - margin) level = each;
        }
        return level;
    }
}
