package io.ringfence.machines;

import io.ringfence.protocol.EntryId;
import java.util.Objects;
import java.util.OptionalLong;

/**
 * A command of writer leases. Times are on the replicated clock, which only entries move. So all of
 * these are commands, {@code Check} too. The constructors throw {@link IllegalArgumentException},
 * if an argument is invalid.
 */
public sealed interface LeaseCommand extends SuiteCommand {
    /** The longest name of a lease, in bytes of UTF-8; the shortest has one. */
    int NAME_BYTES_MAX = 256;

    /** The longest name of a holder, in bytes of UTF-8; the shortest has one. */
    int HOLDER_BYTES_MAX = 256;

    /** The longest time to live, a day; the shortest is a millisecond. */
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
     * @param ttlMillis from now on; empty for the previous TTL
     */
    record Renew(String name, EntryId token, OptionalLong ttlMillis) implements LeaseCommand {
        public Renew {
            Names.check("lease's name", name, NAME_BYTES_MAX);
            checkToken(token);
            ttlMillis.ifPresent(LeaseCommand::checkTtl);
        }
    }

    /** Releases the lease. The reply is {@code Released} or {@code Fenced}. */
    record Release(String name, EntryId token) implements LeaseCommand {
        public Release {
            Names.check("lease's name", name, NAME_BYTES_MAX);
            checkToken(token);
        }
    }

    /**
     * Checks whether the token holds the lease now. The reply is {@code Granted} or {@code Fenced}.
     */
    record Check(String name, EntryId token) implements LeaseCommand {
        public Check {
            Names.check("lease's name", name, NAME_BYTES_MAX);
            checkToken(token);
        }
    }

    private static void checkToken(EntryId token) {
        if (Objects.equals(token, EntryId.ZERO)) {
            throw new IllegalArgumentException("no lease has the token 0/0");
        }
    }

    private static void checkTtl(long ttlMillis) {
        if (ttlMillis < 1 || ttlMillis > TTL_MILLIS_MAX) {
            throw new IllegalArgumentException(
                    "a lease lives 1 to " + TTL_MILLIS_MAX + " ms, but was " + ttlMillis);
        }
    }
}
