package io.ringfence.protocol.internal.effects;

import io.ringfence.protocol.Payload;
import java.util.HexFormat;

/**
 * An event that waits in an outbox.
 *
 * @param stampMillis the time of its entry
 * @param event as the state machine encoded it
 * @param origin see {@link EntryEffects#origin}; for a message, its {@link #pair}
 * @param metadata of the command that published the event
 * @param firstId the id that the event was published with. A retried dead letter has a new {@code
 *     id}, so that no earlier acknowledgement covers it
 * @param firstStampMillis the time at which the event was published
 * @param isRepeated whether a rewind delivers it again. A handler's command for it is dropped
 */
public record OutboxEvent(
        EventId id,
        long stampMillis,
        Payload event,
        long origin,
        Metadata metadata,
        EventId firstId,
        long firstStampMillis,
        boolean isRepeated) {
    /** Roughly the heap that an event takes beside its bytes. */
    private static final int OVERHEAD_BYTES = 256;

    public OutboxEvent(
            EventId id, long stampMillis, Payload event, long origin, Metadata metadata) {
        this(id, stampMillis, event, origin, metadata, id, stampMillis);
    }

    public OutboxEvent(
            EventId id,
            long stampMillis,
            Payload event,
            long origin,
            Metadata metadata,
            EventId firstId,
            long firstStampMillis) {
        this(id, stampMillis, event, origin, metadata, firstId, firstStampMillis, false);
    }

    /** The same event after a rewind. */
    public OutboxEvent again() {
        return new OutboxEvent(
                id, stampMillis, event, origin, metadata, firstId, firstStampMillis, true);
    }

    /** The same event at another place in its outbox. */
    public OutboxEvent at(EventId place, long millis) {
        return new OutboxEvent(
                place, millis, event, origin, metadata, firstId, firstStampMillis, isRepeated);
    }

    OutboxEvent with(Payload bytes) {
        return new OutboxEvent(
                id, stampMillis, bytes, origin, metadata, firstId, firstStampMillis, isRepeated);
    }

    /** The event as it was published. */
    public OutboxEvent first() {
        return at(firstId, firstStampMillis);
    }

    /** Only for a message: see {@link Sent#pair}. */
    public long pair() {
        return origin;
    }

    /** Whether this held or parked message holds up the messages of all senders to its key. */
    public boolean holdsAllSenders() {
        return pair() == Sent.NO_PAIR || Envelope.holdsKey(metadata);
    }

    /** The origin as it appears in keys; empty without one. */
    public String originText() {
        return origin == 0 ? "" : HexFormat.of().toHexDigits(origin);
    }

    /** What the event counts towards the limit of its outbox. */
    public long sizeBytes() {
        return sizeBytes(event, metadata);
    }

    /** What those bytes count while they wait in an outbox. */
    public static long sizeBytes(Payload event, Metadata metadata) {
        return (long) OVERHEAD_BYTES + event.size() + metadata.sizeBytes();
    }
}
