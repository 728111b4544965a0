package io.ringfence.machines;

import io.ringfence.protocol.EntryId;
import java.util.Optional;

/** A reply of writer leases. Times are in steady time, which no step of a clock changes. */
public sealed interface LeaseReply extends SuiteReply {
    /**
     * The lease is held under this token.
     *
     * @param expiresInMillis measured from the command's entry, which is appended after the request
     *     was sent. {@link LeaseHolder} counts it from the time of sending
     */
    record Granted(EntryId token, long expiresInMillis) implements LeaseReply {}

    /** Another client holds the lease; nothing changed. */
    record Held(String holder, long expiresInMillis) implements LeaseReply {}

    /**
     * The token does not hold the lease now, and its holder must not use what the lease protects.
     *
     * @param current the token of the last holder, also when its lease has expired; empty when the
     *     lease was released or evicted
     */
    record Fenced(Optional<EntryId> current) implements LeaseReply {
        /**
         * Whether that token was the last one, so its lease has expired and no other client has
         * acquired it.
         */
        public boolean isExpired(EntryId token) {
            return current.filter(token::equals).isPresent();
        }
    }

    /** The lease is free. */
    record Released(EntryId token) implements LeaseReply {}

    /** The group has reached its limit of leases, and all are held. */
    record Full(int leasesMax) implements LeaseReply {}
}
