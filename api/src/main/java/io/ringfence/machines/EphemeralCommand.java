package io.ringfence.machines;

import io.ringfence.machines.RegistryCommand.Put;
import io.ringfence.protocol.EntryId;
import java.util.Objects;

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
            Names.check("lease's name", lease, LeaseCommand.NAME_BYTES_MAX);
            if (Objects.equals(token, EntryId.ZERO)) {
                throw new IllegalArgumentException("no lease has the token 0/0");
            }
        }
    }

    /**
     * Asks when the next keys expire. The answer is {@code ExpiresAt}. As a query it changes
     * nothing. When submitted, it is an entry, so time moves, and expired keys are removed.
     */
    record NextExpiry() implements EphemeralCommand {}
}
