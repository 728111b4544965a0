package io.ringfence.machines;

import java.util.OptionalLong;

/** A reply about keys that are attached to a lease. */
public sealed interface EphemeralReply extends SuiteReply {
    /**
     * @param millis on the replicated clock, unless the leases are renewed again; empty if no key
     *     is attached to a lease
     */
    record ExpiresAt(OptionalLong millis) implements EphemeralReply {}
}
