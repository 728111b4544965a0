package io.ringfence.protocol.internal.effects;

import io.ringfence.protocol.EntryId;

/**
 * An event whose last attempt has failed. It stays until an operator retries or drops it.
 *
 * @param event with the id and the time that it was published with
 * @param entry made the event a dead letter
 * @param stampMillis the time of that entry
 */
public record DeadLetter(OutboxEvent event, EntryId entry, long stampMillis, Cause cause) {
    /**
     * Why a delivery was given up.
     *
     * @param error of the last attempt
     */
    public record Cause(int attempts, String error) {
        public static final Cause NONE = new Cause(0, "");
    }

    /** What the dead letter counts towards the limit of its outbox. */
    public long sizeBytes() {
        return event.sizeBytes() + 2L * cause.error().length();
    }
}
