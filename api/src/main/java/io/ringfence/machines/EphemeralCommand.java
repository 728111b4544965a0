package io.ringfence.machines;

import io.ringfence.machines.RegistryCommand.Put;
import io.ringfence.protocol.EntryId;

/** A command about keys that are attached to a lease. */
public sealed interface EphemeralCommand extends SuiteCommand {
    /** The maximum number of keys that are attached to one lease. */
    int KEYS_MAX = 10_000;

    /**
     * Stores a value, and attaches its key to the lease. The reply is that of a {@code Put}, or
     * {@code Fenced} if the token does not hold the lease. A later {@code Put} detaches the key.
     */
    record PutEphemeral(Put put, String lease, EntryId token) implements EphemeralCommand {
        public PutEphemeral {
            Names.checkLease(lease, token);
        }
    }

    /**
     * Returns {@code ExpiresAt}, the time of the next key expiry. As a query it changes nothing. As
     * a command it appends an entry, which advances the replicated clock and removes expired keys.
     */
    record NextExpiry() implements EphemeralCommand {}
}
