package io.ringfence.internal.replica.entity.levels;

import java.io.IOException;

/** Where the bytes of segments are. Its methods block. */
public interface SegmentSource {
    /** Fills the start of the array. */
    void read(Segment segment, int offset, byte[] into, int length) throws IOException;

    /**
     * Learns that a read has failed, or has a wrong checksum. True if a second attempt may succeed.
     */
    default boolean mend(Segment segment, IOException failure) {
        return false;
    }
}
