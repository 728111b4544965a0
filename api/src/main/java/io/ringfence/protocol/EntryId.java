package io.ringfence.protocol;

/**
 * The id of a log entry: its epoch and its index. Ids are ordered by epoch first, so the last ids
 * of two logs determine which log is more up to date (Raft §5.4.1).
 */
public record EntryId(Term epoch, Index index) implements Comparable<EntryId> {
    /** The position before the first entry. */
    public static final EntryId ZERO = new EntryId(Term.ZERO, Index.ZERO);

    public EntryId {
        if ((epoch.value() == 0) != (index.value() == 0)) {
            throw new IllegalArgumentException("no entry has the id " + epoch + "/" + index);
        }
    }

    public static EntryId of(long epoch, long index) {
        return new EntryId(Term.of(epoch), Index.of(index));
    }

    @Override
    public int compareTo(EntryId other) {
        int byEpoch = epoch.compareTo(other.epoch);
        return byEpoch != 0 ? byEpoch : index.compareTo(other.index);
    }

    // The generated method is slow until it is fully compiled.
    @Override
    public boolean equals(Object other) {
        return other instanceof EntryId that
                && index.equals(that.index)
                && epoch.equals(that.epoch);
    }

    @Override
    public int hashCode() {
        return 31 * epoch.hashCode() + index.hashCode();
    }

    @Override
    public String toString() {
        return epoch + "/" + index;
    }
}
