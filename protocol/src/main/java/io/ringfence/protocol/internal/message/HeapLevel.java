package io.ringfence.protocol.internal.message;

/** How much of a node's heap is live (ADR 0062). Each level includes the ones before it. */
public enum HeapLevel {
    /** The node has room. */
    ROOM,
    /** Operators are warned. */
    WARNING,
    /** The node frees the memory that it can do without. */
    GIVING_BACK,
    /** Commands that grow the state are rejected. */
    FULL,
    /** Commands of unknown effect are rejected too. */
    CRITICAL;

    public boolean isAtLeast(HeapLevel other) {
        return compareTo(other) >= 0;
    }

    /** The number of the level on the wire and in the gauge, from 0 to 4. */
    public int number() {
        return switch (this) {
            case ROOM -> 0;
            case WARNING -> 1;
            case GIVING_BACK -> 2;
            case FULL -> 3;
            case CRITICAL -> 4;
        };
    }

    /** A higher number, which a later release may send, counts as the highest level. */
    public static HeapLevel of(int number) {
        if (number < 0) throw new IllegalArgumentException("invalid heap level: " + number);
        for (HeapLevel each : values()) if (each.number() == number) return each;
        return CRITICAL;
    }
}
