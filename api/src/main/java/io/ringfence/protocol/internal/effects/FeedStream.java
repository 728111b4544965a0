package io.ringfence.protocol.internal.effects;

/**
 * A sequence of records in the order of the log. The records are in the log and in the segments.
 *
 * @param number names the stream in entries and in segments. No later stream has the same
 * @param floor the records up to this id are gone. It never falls
 * @param last the id of the newest record; the first floor while there is none
 * @param records how many were ever appended
 * @param bytes about what all those take on disk
 */
public record FeedStream(
        String name, int number, EventId floor, EventId last, long records, long bytes) {
    /** Whether a consumer at that position has records of this stream to read. */
    public boolean hasAfter(EventId position) {
        return last.isAfter(position) && last.isAfter(floor);
    }

    FeedStream droppingUpTo(EventId position) {
        return position.isAfter(floor)
                ? new FeedStream(name, number, position, last, records, bytes)
                : this;
    }
}
