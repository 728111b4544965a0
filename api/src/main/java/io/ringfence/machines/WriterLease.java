package io.ringfence.machines;

import io.ringfence.api.Codec;
import io.ringfence.api.StateMachine;
import org.pcollections.TreePMap;

/**
 * Named leases with fencing tokens. Each lease has at most one holder.
 *
 * <p>A token is the id of the entry that acquired the lease, so a later acquisition always has a
 * higher token, across leaders and after the lease was released or dropped. TTLs use the replicated
 * clock, and determine only when another client may acquire the lease. A paused holder may still
 * act on an expired lease, so the protected resource must check the token ({@link
 * io.ringfence.protocol.TokenFence}).
 *
 * <p>A holder that acquires its lease again gets a new token, so a restarted process fences its
 * previous instance without waiting. An expired lease cannot be renewed, even if no other client
 * has acquired it.
 */
public final class WriterLease {
    /** The maximum number of leases. Expired leases are evicted when this limit is reached. */
    public static final int LEASES_MAX = 10_000;

    private static final StateMachine<TreePMap<String, Lease>, LeaseCommand, LeaseReply> MACHINE =
            new LeaseMachine();
    private static final Codec<LeaseCommand, LeaseReply> CODEC = new LeaseCodec();

    private WriterLease() {}

    /** For nodes with a replica. */
    public static StateMachine<TreePMap<String, Lease>, LeaseCommand, LeaseReply> machine() {
        return MACHINE;
    }

    /** For services without a replica. */
    public static Codec<LeaseCommand, LeaseReply> codec() {
        return CODEC;
    }
}
