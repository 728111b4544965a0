package io.ringfence.client;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/** The reason why a request was certainly not applied. */
public sealed interface Rejection {
    /** Returns a human-readable reason. */
    String reason();

    /** Whether this is an {@link Overloaded} of a full group, which waiting alone does not mend. */
    default boolean full() {
        return false;
    }

    /** No reachable node is serving. Retry later. */
    record NotServing(String reason) implements Rejection {}

    /**
     * The group cannot take the request now.
     *
     * @param full false if too many requests are pending, or too many sessions are open: retry
     *     after the given time. True if the group has no room for the write: a retry succeeds only
     *     after keys were deleted or memory was added, as the reason explains
     */
    record Overloaded(String reason, Duration retryAfter, boolean full) implements Rejection {}

    /**
     * The key does not have the expected version. The current version is empty if the key does not
     * exist.
     */
    record ConditionFailed(String reason, OptionalLong current) implements Rejection {}

    /** Another client holds the lease. */
    record Held(String reason, String holder, Duration expiresIn) implements Rejection {}

    /**
     * The token does not hold the lease any more.
     *
     * @param current the last token of that lease, if it is known
     */
    record Fenced(String reason, Optional<EntryId> current) implements Rejection {}

    /** The state machine rejected the command. */
    record Failed(String reason) implements Rejection {}

    /** The session has expired or was closed. Open a new one. */
    record SessionExpired(String reason) implements Rejection {}

    /** The changes before {@code first} are no longer kept. List again, and start a new watch. */
    record ChangesGone(String reason, long first) implements Rejection {}

    /** The token is missing or unknown, or lacks a permission, which the reason names. */
    record NotLetIn(String reason) implements Rejection {}

    /** The value, or the command, is too large. */
    record TooLarge(String reason) implements Rejection {}

    /** The request is invalid. */
    record BadRequest(String reason) implements Rejection {}
}
