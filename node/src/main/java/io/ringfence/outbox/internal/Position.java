package io.ringfence.outbox.internal;

import io.ringfence.protocol.internal.effects.EventId;
import java.util.Optional;
import java.util.UUID;

/**
 * The last event that a read model contains.
 *
 * @param timeMillis of the event's entry; 0 if the position was set by accepting another one
 * @param owner the group that wrote it; empty if only earlier builds have written the position
 */
public record Position(EventId event, long timeMillis, Optional<UUID> owner) {
    /** Whether nothing was written. Such a position belongs to no group. */
    public boolean isInitial() {
        return event.equals(EventId.ZERO);
    }

    /** Whether that group wrote the position. The second half of an owner may count rewinds. */
    public boolean isOf(UUID group) {
        return isOf(owner, group);
    }

    static boolean isOf(Optional<UUID> owner, UUID group) {
        return owner.filter(id -> id.getMostSignificantBits() == group.getMostSignificantBits())
                .isPresent();
    }
}
