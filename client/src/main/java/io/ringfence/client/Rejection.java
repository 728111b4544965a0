package io.ringfence.client;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/** The reason why a request was certainly not applied. */
public sealed interface Rejection {
    /** A sentence for people. */
    String reason();

    /** No node that answers serves now; ask again later. */
    record NotServing(String reason) implements Rejection {}

    /** Too much is pending, or too many sessions are open; ask again after that time. */
    record Overloaded(String reason, Duration retryAfter) implements Rejection {}

    /** The key has another version than the write was for; empty when there is no such key. */
    record ConditionFailed(String reason, OptionalLong current) implements Rejection {}

    /** Another one holds the lease. */
    record Held(String reason, String holder, Duration expiresIn) implements Rejection {}

    /**
     * The token does not hold the lease any more.
     *
     * @param current the last token of that lease, if it is known
     */
    record Fenced(String reason, Optional<EntryId> current) implements Rejection {}

    /** The state machine refused the command. */
    record Failed(String reason) implements Rejection {}

    /** The session is no more: open another one. */
    record SessionExpired(String reason) implements Rejection {}

    /** The changes are no longer kept. They start at {@code first}: list again, and watch anew. */
    record ChangesGone(String reason, long first) implements Rejection {}

    /** The token is missing or unknown, or lacks a right, which the reason names. */
    record NotLetIn(String reason) implements Rejection {}

    /** The value, or the command, is too large. */
    record TooLarge(String reason) implements Rejection {}

    /** The request itself makes no sense. */
    record BadRequest(String reason) implements Rejection {}
}
