package io.ringfence.protocol.effects;

/**
 * Removes the events up to and including {@code upTo} from an outbox. Repeating it is harmless.
 *
 * @param written whether a read model has stored {@code upTo} as its position. False for a skip,
 *     for other handlers, and in entries before {@link EntryEffects#TRACKING_FORMAT}
 */
public record Acknowledgement(String outbox, EventId upTo, boolean written) {
    public Acknowledgement(String outbox, EventId upTo) {
        this(outbox, upTo, false);
    }
}
