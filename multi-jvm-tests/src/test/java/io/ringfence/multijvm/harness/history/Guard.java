package io.ringfence.multijvm.harness.history;

/**
 * The precondition of a write.
 *
 * @param version the required version of the key, or {@code ABSENT} or {@code NONE}
 */
public record Guard(long version) {
    /** The version of a missing key. Log indexes start at 1. */
    public static final long ABSENT = 0;

    private static final Guard UNGUARDED = new Guard(-1);

    public static Guard none() {
        return UNGUARDED;
    }

    public static Guard absent() {
        return new Guard(ABSENT);
    }

    public static Guard version(long version) {
        if (version <= ABSENT) throw new IllegalArgumentException("no version: " + version);
        return new Guard(version);
    }

    public boolean holds(long current) {
        return equals(UNGUARDED) || version == current;
    }

    @Override
    public String toString() {
        if (equals(UNGUARDED)) return "";
        return version == ABSENT ? " if absent" : " if version " + version;
    }
}
