package io.ringfence.protocol.internal.values;

/** Holds {@link Times}, whose qualified name is part of the API. */
public final class Follower {
    private Follower() {}

    /**
     * The timeouts of a follower.
     *
     * @param electionTimeoutMillis how long a leader is considered alive after its last message
     * @param leaseMillis how long a read lease lasts after the leader requested it; 0 for a group
     *     without read leases
     */
    public record Times(long electionTimeoutMillis, long leaseMillis) {
        /** The maximum duration of a read lease. */
        public static final long LEASE_MILLIS_MAX = 60_000;

        /** How long a follower withholds its vote: the lease plus the maximum clock drift. */
        public long heldMillis() {
            return leaseMillis == 0 ? 0 : heldMillis(leaseMillis);
        }

        public static long heldMillis(long leaseMillis) {
            return leaseMillis + leaseMillis / 10 + 2;
        }
    }
}
