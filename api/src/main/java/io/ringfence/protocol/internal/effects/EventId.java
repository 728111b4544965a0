package io.ringfence.protocol.internal.effects;

import io.ringfence.protocol.EntryId;
import java.util.Optional;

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

    /** Precedes the events of that entry, and follows those of all earlier entries. */
    public static EventId before(EntryId entry) {
        long index = entry.index().value() - 1;
        return index < 1 ? ZERO : endOf(EntryId.of(entry.epoch().value(), index));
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

    /** Reads {@link #toString}, or the key of a published event. Empty for any other text. */
    public static Optional<EventId> parse(String text) {
        if (!text.matches("[1-9]\\d{0,17}/[1-9]\\d{0,17}\\.\\d{1,9}(-[0-9a-f]{16})?")) {
            return Optional.empty();
        }
        String[] parts = text.split("[/.-]");
        EntryId entry = EntryId.of(Long.parseLong(parts[0]), Long.parseLong(parts[1]));
        return Optional.of(new EventId(entry, Integer.parseInt(parts[2])));
    }
}
