package io.ringfence.protocol;

/** Holds {@link Times}, which programs know by this name. */
public final class Follower {
    private Follower() {}

    /**
     * How long a leader counts for a replica.
     *
     * @param electionTimeoutMillis as alive, after its last message
     * @param leaseMillis as the only one, after it asked for a read lease; 0 for a group without
     *     read leases
     */
    public record Times(long electionTimeoutMillis, long leaseMillis) {
        /** The longest lease there is. */
        public static final long LEASE_MILLIS_MAX = 60_000;

        /** How long a vote is held: the lease, and the most that two clocks may differ. */
        public long heldMillis() {
            return leaseMillis == 0 ? 0 : heldMillis(leaseMillis);
        }

        public static long heldMillis(long leaseMillis) {
            return leaseMillis + leaseMillis / 10 + 2;
        }
    }
}
