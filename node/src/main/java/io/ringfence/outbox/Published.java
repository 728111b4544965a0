package io.ringfence.outbox;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.internal.effects.EventId;
import java.time.Instant;
import java.util.Map;

/**
 * An event in an outbox. Its {@link #key} is the same at each attempt to deliver it.
 *
 * @param id of the entry that contains the event
 * @param position of the event among the events of that entry, from 0
 * @param time of that entry, on the replicated clock
 * @param origin 16 random hexadecimal digits of the leader that published the event; empty if the
 *     event was published before data format 3
 * @param metadata of the command that published the event
 * @param entityKey the key of the event's entity; empty outside a group of entities
 * @param sequence of the event among all events of its entity, from 1. It is 0 outside a group of
 *     entities, and for an event from before data format 6
 */
public record Published<E>(
        EntryId id,
        int position,
        Instant time,
        E event,
        String origin,
        Map<String, String> metadata,
        String entityKey,
        long sequence) {
    /** An event that belongs to no entity. */
    public Published(
            EntryId id,
            int position,
            Instant time,
            E event,
            String origin,
            Map<String, String> metadata) {
        this(id, position, time, event, origin, metadata, "", 0);
    }

    /**
     * The idempotency key for the receiver, such as {@code 3/1207.0-5f0c9a7be2d14c83}, which is
     * unique across groups. Without an origin it is {@code 3/1207.0}, and unique only in the group.
     */
    public String key() {
        return new EventId(id, position) + (origin.isEmpty() ? "" : "-" + origin);
    }
}
