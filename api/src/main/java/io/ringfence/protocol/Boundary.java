package io.ringfence.protocol;

/** The places where a stale term is rejected. */
public enum Boundary {
    /** A request for a vote. */
    VOTE,
    /** The bootstrap of a group. */
    FOUNDING,
    /** A new leader's fetch of the log from a replica that voted for it. */
    FETCH,
    /** The opening of a stream. */
    HANDSHAKE,
    /** Entries, heartbeats and advances of the commit index. */
    APPLY,
    /** Snapshot offers and chunks. */
    SNAPSHOT,
    /** A read lease request, or a service's own term check. Locks need a {@link TokenFence}. */
    LEASE,
    /** The leader's order to quarantine a replica whose digests have diverged. */
    DIGEST
}
