package io.ringfence.protocol.effects;

import io.ringfence.protocol.EntryId;

/** Identifies an event by its entry, and its position in that entry, starting at 0. */
public record EventId(EntryId entry, int position) implements Comparable<EventId> {
    public static final EventId ZERO = new EventId(EntryId.ZERO, 0);

    public EventId {
        if (position < 0) throw new IllegalArgumentException("invalid position: " + position);
    }

    /** Follows all events of that entry. */
    public static EventId endOf(EntryId entry) {
        return new EventId(entry, Integer.MAX_VALUE);
    }

    public boolean isAfter(EventId other) {
        return compareTo(other) > 0;
    }

    public EventId max(EventId other) {
        return isAfter(other) ? this : other;
    }

    @Override
    public int compareTo(EventId other) {
        int byEntry = entry.compareTo(other.entry);
        return byEntry != 0 ? byEntry : Integer.compare(position, other.position);
    }

    @Override
    public String toString() {
        return entry + "." + position;
    }
}
