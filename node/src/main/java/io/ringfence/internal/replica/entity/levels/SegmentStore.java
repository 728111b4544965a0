package io.ringfence.internal.replica.entity.levels;

import java.util.List;

/**
 * Where {@link Merges} puts its segments, one at a time. Its methods block, and may throw to end
 * the merge.
 */
public interface SegmentStore extends SegmentSource {
    /** Adds the start of the array to the open segment, or opens one. */
    void append(byte[] bytes, int length);

    /** The open segment is complete, and can be read from now on. */
    void seal(Segment segment);

    /** The merge has read that segment to its end, and writes others in its place. */
    default void replaced(Segment segment) {}

    /** That whole segment is about to be read, and may stay as it is. */
    default void searching(Segment segment) {}

    /** The merge no longer needs the segments that it has written, except those in these levels. */
    default void keepOnly(List<Level> levels) {}
}
