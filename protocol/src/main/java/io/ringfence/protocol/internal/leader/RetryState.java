package io.ringfence.protocol.internal.leader;

import io.ringfence.protocol.Index;
import java.util.Optional;

/**
 * Retries of a leader's steps after errors.
 *
 * @param failures the number of consecutive attempts that ended without serving
 * @param retry the local replica's current failure; empty while it is healthy
 * @param retries the total number of retries
 */
public record RetryState(int failures, Optional<Retry> retry, long retries) {
    /**
     * Failures of the local replica.
     *
     * @param sinceMillis when the first one was reported
     * @param attempts how many were reported since
     * @param dueAtMillis when to try again
     * @param tried whether a retry was sent, and awaits its response
     * @param lacking the first entry of the leader's epoch that the replica was not known to have;
     *     zero without one
     * @param reason the human-readable reason of the last failure
     */
    public record Retry(
            long sinceMillis,
            int attempts,
            long dueAtMillis,
            boolean tried,
            Index lacking,
            String reason) {}

    static final RetryState NONE = new RetryState(0, Optional.empty(), 0);

    RetryState failed() {
        return new RetryState(failures + 1, Optional.empty(), retries);
    }

    /** Resets the failures, because the leader is serving or waits for another leader. */
    RetryState reset() {
        return new RetryState(0, Optional.empty(), retries);
    }

    RetryState recovered() {
        return new RetryState(failures, Optional.empty(), retries);
    }

    RetryState due(Retry next) {
        return new RetryState(failures, Optional.of(next), retries);
    }

    RetryState tried() {
        Optional<Retry> then =
                retry.map(
                        a ->
                                new Retry(
                                        a.sinceMillis(),
                                        a.attempts(),
                                        a.dueAtMillis(),
                                        true,
                                        a.lacking(),
                                        a.reason()));
        return new RetryState(failures, then, retries + 1);
    }
}
