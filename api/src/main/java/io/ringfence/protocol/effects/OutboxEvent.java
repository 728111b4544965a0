package io.ringfence.protocol.effects;

import io.ringfence.protocol.Payload;
import java.util.HexFormat;

/**
 * An event that waits in an outbox.
 *
 * @param stampMillis the time of its entry
 * @param event as the state machine encoded it
 * @param origin see {@link EntryEffects#origin}
 */
public record OutboxEvent(EventId id, long stampMillis, Payload event, long origin) {
    /** Roughly the heap that an event takes beside its bytes. */
    private static final int OVERHEAD_BYTES = 256;

    /** The origin as it appears in keys; empty without one. */
    public String originText() {
        return origin == 0 ? "" : HexFormat.of().toHexDigits(origin);
    }

    /** What the event counts towards the limit of its outbox. */
    public long sizeBytes() {
        return (long) OVERHEAD_BYTES + event.size();
    }
}
