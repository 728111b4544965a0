package io.ringfence.client;

import java.util.Comparator;

/**
 * The id of a log entry. Ids strictly increase, so they serve as fencing tokens.
 *
 * @param epoch the epoch of the leader that appended the entry
 * @param index the entry's position in the log, and the version of each key that it wrote
 */
public record EntryId(long epoch, long index) implements Comparable<EntryId> {
    private static final Comparator<EntryId> ORDER =
            Comparator.comparingLong(EntryId::epoch).thenComparingLong(EntryId::index);

    /**
     * Parses the format of {@link #toString}.
     *
     * @throws IllegalArgumentException if the text is not an entry id
     */
    public static EntryId parse(String text) {
        String[] parts = text.split("/", -1);
        if (parts.length != 2) {
            throw new IllegalArgumentException("invalid entry id, expected EPOCH/INDEX: " + text);
        }
        return new EntryId(Long.parseLong(parts[0]), Long.parseLong(parts[1]));
    }

    @Override
    public int compareTo(EntryId other) {
        return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
        return epoch + "/" + index;
    }
}
