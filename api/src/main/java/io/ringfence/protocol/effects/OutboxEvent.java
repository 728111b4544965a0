package io.ringfence.protocol.effects;

import io.ringfence.protocol.Payload;

/**
 * An event that waits in an outbox.
 *
 * @param stampMillis the time of its entry
 * @param event as the state machine encoded it
 */
public record OutboxEvent(EventId id, long stampMillis, Payload event) {
    /** Roughly the heap that an event takes beside its bytes. */
    private static final int OVERHEAD_BYTES = 256;

    /** What the event counts towards the limit of its outbox. */
    public long sizeBytes() {
        return (long) OVERHEAD_BYTES + event.size();
    }
}
