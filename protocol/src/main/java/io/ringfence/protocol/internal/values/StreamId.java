package io.ringfence.protocol.internal.values;

/**
 * Identifies a replication stream from a leader to a replica. A leader assigns increasing ids, and
 * messages of an older stream are dropped.
 */
public record StreamId(long value) implements Comparable<StreamId> {
    /** No stream, as after a restart, or at the start of a rebuild. */
    public static final StreamId NONE = new StreamId(0);

    public StreamId {
        if (value < 0) {
            throw new IllegalArgumentException("a stream id is never negative, but was " + value);
        }
    }

    public StreamId next() {
        return new StreamId(value + 1);
    }

    @Override
    public int compareTo(StreamId other) {
        return Long.compare(value, other.value);
    }

    @Override
    public String toString() {
        return Long.toString(value);
    }
}
