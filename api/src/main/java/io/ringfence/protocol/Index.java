package io.ringfence.protocol;

/**
 * The position of an entry in the log. The first entry has index 1, and 0 is the position before
 * it.
 *
 * @param value at least 0
 */
public record Index(long value) implements Comparable<Index> {
    public static final Index ZERO = new Index(0);

    public Index {
        if (value < 0) {
            throw new IllegalArgumentException("an index is never negative, but was " + value);
        }
    }

    public static Index of(long value) {
        return new Index(value);
    }

    public Index next() {
        return plus(1);
    }

    public Index plus(long entries) {
        return new Index(Math.addExact(value, entries));
    }

    /** The number of entries in {@code (other, this]}. Negative when {@code other} is higher. */
    public long minus(Index other) {
        return value - other.value;
    }

    public boolean isBefore(Index other) {
        return value < other.value;
    }

    public boolean isAfter(Index other) {
        return value > other.value;
    }

    public Index max(Index other) {
        return other.value > value ? other : this;
    }

    public Index min(Index other) {
        return other.value < value ? other : this;
    }

    @Override
    public int compareTo(Index other) {
        return Long.compare(value, other.value);
    }

    // The generated method is slow until it is fully compiled.
    @Override
    public boolean equals(Object other) {
        return other instanceof Index that && value == that.value;
    }

    @Override
    public int hashCode() {
        return Long.hashCode(value);
    }

    @Override
    public String toString() {
        return Long.toString(value);
    }
}
