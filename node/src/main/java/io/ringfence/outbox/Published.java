package io.ringfence.outbox;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.effects.EventId;
import java.time.Instant;

/**
 * An event in an outbox. Its {@link #key} is the same at each attempt to deliver it.
 *
 * @param id of the entry that contains the event
 * @param position of the event among the events of that entry, from 0
 * @param time of that entry, on the replicated clock
 */
public record Published<E>(EntryId id, int position, Instant time, E event) {
    /** The idempotency key for the receiver, such as {@code 3/1207.0}; unique in the group. */
    public String key() {
        return new EventId(id, position).toString();
    }
}
