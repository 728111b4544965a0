package io.ringfence.machines;

import java.util.OptionalLong;

/** A reply about keys that are attached to a lease. */
public sealed interface EphemeralReply extends SuiteReply {
    /**
     * When the next keys expire on the replicated clock, unless their lease is renewed. Empty if no
     * key is attached to a lease. Only a command and a query at the leader know the steps of that
     * clock, so the result of any other query is earlier by their sum.
     */
    record ExpiresAt(OptionalLong millis) implements EphemeralReply {}
}
