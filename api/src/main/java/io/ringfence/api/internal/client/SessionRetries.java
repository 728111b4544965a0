package io.ringfence.api.internal.client;

import io.ringfence.api.Outcome;
import io.ringfence.protocol.Rejection;
import java.time.Duration;
import java.util.Optional;

/**
 * When a session sends a rejected command again. Such a command was certainly not applied, so it
 * gets a new number. With its old number it would block the session's window.
 */
final class SessionRetries {
    private static final long FIRST_PAUSE_MILLIS = 30;
    private static final int DOUBLINGS_MAX = 3;
    private static final long CROWD_MILLIS_MAX = 2_000;

    /** An attempt gets at least this time, or its outcome would often be unknown. */
    private static final Duration ATTEMPT = Duration.ofMillis(500);

    private SessionRetries() {}

    /**
     * The pause before the next attempt; empty if the outcome is final. It grows with the number of
     * commands that wait, so that their retries do not load the leader.
     *
     * @param attempt 0 for the first one
     */
    static Optional<Duration> pause(Outcome<?> outcome, int attempt, int waiting, Duration left) {
        if (!(outcome instanceof Outcome.Rejected<?> o) || !isTemporary(o.rejection())) {
            return Optional.empty();
        }
        Duration most = left.minus(ATTEMPT);
        if (most.toMillis() < FIRST_PAUSE_MILLIS) return Optional.empty();
        // The window has narrowed, and the command waits for its place there.
        if (o.rejection() instanceof Rejection.SessionsFull && attempt == 0) {
            return Optional.of(Duration.ZERO);
        }
        long millis = FIRST_PAUSE_MILLIS << Math.min(attempt, DOUBLINGS_MAX);
        millis += Math.min(waiting, CROWD_MILLIS_MAX);
        return Optional.of(Duration.ofMillis(Math.min(millis, most.toMillis())));
    }

    /** Like {@link #pause}, for a session that could not be opened. Each attempt takes an entry. */
    static Optional<Duration> pauseAfterOpening(Outcome<?> outcome, Duration left) {
        if (outcome instanceof Outcome.Rejected<?> o
                && o.rejection() instanceof Rejection.SessionsFull full) {
            return Optional.of(Duration.ofMillis(full.retryAfterMillis()))
                    .filter(pause -> pause.plus(ATTEMPT).compareTo(left) < 0);
        }
        return pause(outcome, DOUBLINGS_MAX, 0, left);
    }

    /** A queue of waiting requests that is full has no room for one more to wait, either. */
    private static boolean isTemporary(Rejection rejection) {
        return rejection instanceof Rejection.SessionsFull
                || (rejection instanceof Rejection.Overloaded
                        && !rejection.full()
                        && !WaitingBytes.isCauseOf(rejection));
    }

    /** The caller does not number the commands, and can only try again later. */
    static <R> Outcome<R> last(Outcome<R> outcome) {
        if (!(outcome instanceof Outcome.Rejected<R> o
                && o.rejection() instanceof Rejection.SessionsFull full)) return outcome;
        return new Outcome.Rejected<>(
                new Rejection.Overloaded(full.retryAfterMillis(), full.reason(), false));
    }
}
