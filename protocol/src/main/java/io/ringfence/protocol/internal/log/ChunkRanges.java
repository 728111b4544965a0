package io.ringfence.protocol.internal.log;

import java.util.Map;
import org.pcollections.TreePMap;

/** A set of chunk numbers, which is small while they are consecutive. Immutable. */
public final class ChunkRanges {
    public static final ChunkRanges NONE = new ChunkRanges(TreePMap.empty(), 0);

    /** From the first number of each range to the number after its last. No two ranges touch. */
    private final TreePMap<Integer, Integer> ends;

    private final int size;

    private ChunkRanges(TreePMap<Integer, Integer> ends, int size) {
        this.ends = ends;
        this.size = size;
    }

    /** The numbers below that one. */
    public static ChunkRanges first(int count) {
        return NONE.plus(0, count);
    }

    /** Adds {@code count} numbers, which this set must not contain. */
    public ChunkRanges plus(int first, int count) {
        if (count == 0) return this;
        Map.Entry<Integer, Integer> before = ends.floorEntry(first + count - 1);
        if (before != null && before.getValue() > first) {
            throw new IllegalArgumentException(
                    count + " chunks from " + first + " overlap " + this);
        }
        int start = before != null && before.getValue() == first ? before.getKey() : first;
        int end = ends.getOrDefault(first + count, first + count);
        return new ChunkRanges(ends.minus(first + count).plus(start, end), size + count);
    }

    /** The least number from that one on that this set lacks. */
    public int nextMissing(int from) {
        Map.Entry<Integer, Integer> range = ends.floorEntry(from);
        return range == null ? from : Math.max(from, range.getValue());
    }

    public boolean contains(int number) {
        return nextMissing(number) != number;
    }

    public int size() {
        return size;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof ChunkRanges that && ends.equals(that.ends);
    }

    @Override
    public int hashCode() {
        return ends.hashCode();
    }

    @Override
    public String toString() {
        return "chunks " + ends;
    }
}
