package io.ringfence.machines;

import io.ringfence.protocol.EntryId;
import java.util.OptionalLong;

/**
 * A command of writer leases. Times are in steady time, which only log entries advance, so none of
 * these is a query, not even {@code Check}. The constructors throw {@link IllegalArgumentException}
 * if an argument is invalid.
 */
public sealed interface LeaseCommand extends SuiteCommand {
    /** The maximum length of a lease name, in UTF-8 bytes. The minimum is 1. */
    int NAME_BYTES_MAX = 256;

    /** The maximum length of a holder name, in UTF-8 bytes. The minimum is 1. */
    int HOLDER_BYTES_MAX = 256;

    /** The maximum TTL, one day. The minimum is 1 ms. */
    long TTL_MILLIS_MAX = 24 * 60 * 60 * 1_000L;

    /** The name of the lease. */
    String name();

    /** Acquires the lease. The reply is {@code Granted}, {@code Held} or {@code Full}. */
    record Acquire(String name, String holder, long ttlMillis) implements LeaseCommand {
        public Acquire {
            Names.check("lease's name", name, NAME_BYTES_MAX);
            Names.check("holder", holder, HOLDER_BYTES_MAX);
            checkTtl(ttlMillis);
        }
    }

    /**
     * Extends the lease under the same token. The reply is {@code Granted} or {@code Fenced}.
     *
     * @param ttlMillis the new TTL, measured from this renewal; empty for the previous TTL
     */
    record Renew(String name, EntryId token, OptionalLong ttlMillis) implements LeaseCommand {
        public Renew {
            Names.checkLease(name, token);
            ttlMillis.ifPresent(LeaseCommand::checkTtl);
        }
    }

    /** Releases the lease. The reply is {@code Released} or {@code Fenced}. */
    record Release(String name, EntryId token) implements LeaseCommand {
        public Release {
            Names.checkLease(name, token);
        }
    }

    /** Checks whether the token holds the lease. The reply is {@code Granted} or {@code Fenced}. */
    record Check(String name, EntryId token) implements LeaseCommand {
        public Check {
            Names.checkLease(name, token);
        }
    }

    private static void checkTtl(long ttlMillis) {
        if (ttlMillis < 1 || ttlMillis > TTL_MILLIS_MAX) {
            throw new IllegalArgumentException(
                    "a lease lives 1 to " + TTL_MILLIS_MAX + " ms, but was " + ttlMillis);
        }
    }
}
