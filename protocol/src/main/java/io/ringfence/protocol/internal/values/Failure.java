package io.ringfence.protocol.internal.values;

/**
 * An error that concerns a leader, classified by what can fix it. {@code LeaderFailures} decides
 * what the leader does.
 */
public sealed interface Failure {
    /** A retry may help, for example while the database is briefly unavailable. */
    record Transient(String reason) implements Failure {}

    /** Another leader has taken over, so a retry cannot help. */
    record Superseded(String reason) implements Failure {}

    /**
     * This process cannot recover, for example from a broken invariant or an unreadable journal.
     */
    record Permanent(String cause) implements Failure {}
}
