package io.ringfence.outbox;

import io.ringfence.protocol.EntryId;
import java.util.Optional;

/**
 * An outbox, as one replica sees it. Only the leader's node delivers, so only its status has
 * failures.
 *
 * @param events the number of events that are not acknowledged yet
 * @param bytes what these events count towards {@code ringfence.outbox.size}
 * @param oldest the entry of the next event to deliver; empty when the outbox is empty
 * @param ageMillis how long that event has waited
 * @param handled whether the node has a handler for the outbox. Without one, the events stay
 * @param failures the failed attempts since the last successful delivery
 * @param lastError why the last of these attempts failed
 */
public record OutboxStatus(
        String name,
        long events,
        long bytes,
        Optional<EntryId> oldest,
        long ageMillis,
        boolean handled,
        int failures,
        Optional<String> lastError) {
    /** Why the outbox is not being delivered, as a sentence; empty when it is. */
    public Optional<String> problem() {
        if (!handled) {
            return Optional.of("the leader's node has no handler, so the events are kept");
        }
        return lastError.map(error -> "attempt " + failures + " failed: " + error);
    }
}
