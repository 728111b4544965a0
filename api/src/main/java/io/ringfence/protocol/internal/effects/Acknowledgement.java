package io.ringfence.protocol.internal.effects;

import io.ringfence.protocol.EntryId;
import java.util.List;
import java.util.Optional;

/**
 * Changes an outbox, as its {@link Kind} says. Repeating it is harmless.
 *
 * @param upTo the event, or the last of the events
 * @param written whether a read model has stored {@code upTo} as its position. False for a skip,
 *     for other handlers, and in entries before data format 3
 * @param cause only for {@link Kind#DEAD}
 */
public record Acknowledgement(
        String outbox,
        EventId upTo,
        boolean written,
        Kind kind,
        DeadLetter.Cause cause,
        Detail detail) {
    /** All but the first need data format 3 (ADR 0065), or a later one. Entries store the names. */
    public enum Kind {
        /** Removes the waiting events up to and including that one. */
        UP_TO,
        /** Removes that waiting event alone. */
        ONE,
        /** Makes that waiting event a dead letter. */
        DEAD,
        /** Appends that dead letter to the waiting events. */
        RETRY,
        /** Retries the dead letters that the entries up to that one have made. */
        RETRY_ALL,
        /** Removes that dead letter. */
        DROP,
        /** Drops the dead letters that the entries up to that one have made. */
        DROP_ALL,
        /**
         * Moves the events of the detail, which are all up to that one, from the feed to the heap.
         */
        TAKE,
        /** Moves the position in the feed back, to just after that event. */
        REWIND,
        /** Removes the consumer from the feed, with its waiting events and its dead letters. */
        REMOVE,
        /** Removes the records of the detail's entities up to that event from all streams. */
        ERASE;

        /** These need data format 6. */
        public boolean needsFeed() {
            return this == TAKE || this == REWIND || this == REMOVE || this == ERASE;
        }
    }

    /**
     * What an acknowledgement has for the {@link Feed}.
     *
     * @param rewound the {@link FeedConsumer#rewound} that the sender knew. No entry has it
     * @param events those that are taken. The request with a handler's command has its event
     * @param entities the ids of the erased entities
     */
    public record Detail(
            Optional<EntryId> rewound, List<OutboxEvent> events, List<String> entities) {
        public static final Detail NONE = ofEvents(List.of());

        public Detail {
            events = List.copyOf(events);
            entities = List.copyOf(entities);
        }

        public static Detail ofEvents(List<OutboxEvent> events) {
            return new Detail(Optional.empty(), events, List.of());
        }

        /** For the request of a delivery that has read that consumer's events. */
        public static Detail of(FeedConsumer consumer, List<OutboxEvent> events) {
            return new Detail(Optional.of(consumer.rewound()), events, List.of());
        }

        public boolean isEmpty() {
            return rewound.isEmpty() && events.isEmpty() && entities.isEmpty();
        }

        /** A bound on the bytes in an entry. Snapshot positions depend on it. */
        public int sizeBytes() {
            long bytes = 0;
            for (OutboxEvent each : events) bytes += each.sizeBytes();
            for (String each : entities) bytes += 8 + 3L * each.length();
            return Math.toIntExact(bytes);
        }
    }

    public Acknowledgement(
            String outbox, EventId upTo, boolean written, Kind kind, DeadLetter.Cause cause) {
        this(outbox, upTo, written, kind, cause, Detail.NONE);
    }

    public static Acknowledgement erasing(List<String> entities, EventId upTo) {
        return of(Kind.ERASE, "", upTo).with(new Detail(Optional.empty(), List.of(), entities));
    }

    public Acknowledgement with(Detail other) {
        return new Acknowledgement(outbox, upTo, written, kind, cause, other);
    }

    public Acknowledgement(String outbox, EventId upTo, boolean written) {
        this(outbox, upTo, written, Kind.UP_TO, DeadLetter.Cause.NONE);
    }

    public Acknowledgement(String outbox, EventId upTo) {
        this(outbox, upTo, false);
    }

    public static Acknowledgement of(Kind kind, String outbox, EventId event) {
        return new Acknowledgement(outbox, event, false, kind, DeadLetter.Cause.NONE);
    }

    public static Acknowledgement dead(String outbox, EventId event, DeadLetter.Cause cause) {
        return new Acknowledgement(outbox, event, false, Kind.DEAD, cause);
    }
}
