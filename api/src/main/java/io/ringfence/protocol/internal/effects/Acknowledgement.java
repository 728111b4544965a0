package io.ringfence.protocol.internal.effects;

/**
 * Changes an outbox, as its {@link Kind} says. Repeating it is harmless.
 *
 * @param upTo the event, or the last of the events
 * @param written whether a read model has stored {@code upTo} as its position. False for a skip,
 *     for other handlers, and in entries before data format 3
 * @param cause only for {@link Kind#DEAD}
 */
public record Acknowledgement(
        String outbox, EventId upTo, boolean written, Kind kind, DeadLetter.Cause cause) {
    /** All but the first need data format 3 (ADR 0065). Entries store the names. */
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
        DROP_ALL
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
