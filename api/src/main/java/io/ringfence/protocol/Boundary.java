package io.ringfence.protocol;

/** The places where a stale term is refused. */
public enum Boundary {
    /** A request for a vote. */
    VOTE,
    /** The founding of a group. */
    FOUNDING,
    /** The log of a grant, fetched by the leader it was granted to. */
    FETCH,
    /** The opening of a stream. */
    HANDSHAKE,
    /** Entries, heartbeats and advances of the commit index. */
    APPLY,
    /** Offers of a snapshot, and its pieces. */
    SNAPSHOT,
    /** What a service lets in by terms. What a lease guards needs a {@link TokenFence}. */
    LEASE,
    /** A verdict on what a replica applied. */
    DIGEST
}
