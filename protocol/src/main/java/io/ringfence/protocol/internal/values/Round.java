package io.ringfence.protocol.internal.values;

/**
 * One round of leadership confirmation for reads. Its number is assigned after the reads arrived,
 * and each replica echoes it, so that an earlier response never confirms them.
 */
public record Round(long value) implements Comparable<Round> {
    public static final Round ZERO = new Round(0);

    public Round {
        if (value < 0) {
            throw new IllegalArgumentException("a round is never negative, but was " + value);
        }
    }

    public Round next() {
        return new Round(value + 1);
    }

    public Round max(Round other) {
        return other.value > value ? other : this;
    }

    public boolean isBefore(Round other) {
        return value < other.value;
    }

    @Override
    public int compareTo(Round other) {
        return Long.compare(value, other.value);
    }

    @Override
    public String toString() {
        return Long.toString(value);
    }
}
