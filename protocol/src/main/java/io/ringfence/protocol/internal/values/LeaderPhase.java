package io.ringfence.protocol.internal.values;

/** The phases of a leader, from pre-vote to serving. */
public enum LeaderPhase {
    /** Not leading; starts another pre-vote after a randomized backoff. */
    WAITING,
    /** Pre-vote: requests the state of every voter, without incrementing the term. */
    PROBING,
    /** Requests votes for a new term. */
    CAMPAIGNING,
    /** Bootstrap: all logs are empty, and every voter has to agree. */
    FOUNDING,
    /** Fetches the most up-to-date log among the replicas that granted their votes. */
    RECOVERING,
    /** Opens streams and commits one no-op entry of its own epoch on a quorum. */
    FENCING,
    /** Accepts requests. */
    SERVING;

    /** True from the campaign on. A response with a newer term ends these phases. */
    public boolean holdsTerm() {
        return compareTo(CAMPAIGNING) >= 0;
    }

    /** Whether the leader has a log and replication streams. */
    public boolean replicates() {
        return this == FENCING || this == SERVING;
    }
}
