package io.ringfence.protocol;

/**
 * An error that concerns a leader, classified by what can fix it. {@code LeaderFailures} decides
 * what the leader does.
 */
public sealed interface Failure {
    /**
     * Trying again may help, for example when the database is away for a moment.
     *
     * @param reason a sentence
     */
    record Transient(String reason) implements Failure {}

    /**
     * Another leader came; to try again mends nothing.
     *
     * @param reason a sentence
     */
    record Superseded(String reason) implements Failure {}

    /**
     * Nothing mends it in this process: a broken invariant, a journal that cannot be read.
     *
     * @param cause a sentence
     */
    record Permanent(String cause) implements Failure {}
}
