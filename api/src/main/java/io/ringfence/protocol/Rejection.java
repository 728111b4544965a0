package io.ringfence.protocol;

/** The reason why a request was certainly not applied. */
public sealed interface Rejection {
    /** Returns a human-readable reason. */
    String reason();

    /** No leader is serving. Retry later. */
    record NotServing(String reason) implements Rejection {}

    /** Too many requests are pending. Retry after the given time. */
    record Overloaded(long retryAfterMillis) implements Rejection {
        @Override
        public String reason() {
            return "overloaded: too much is pending, or memory is short";
        }
    }

    /** The command exceeds the size limit. */
    record TooLarge(int bytes, int bytesMax) implements Rejection {
        @Override
        public String reason() {
            return "the command has "
                    + bytes
                    + " bytes, and one has at most "
                    + bytesMax
                    + " bytes";
        }
    }

    /** The state machine rejected the command with an exception, on all replicas alike. */
    record Failed(String message) implements Rejection {
        @Override
        public String reason() {
            return message;
        }
    }

    /** The session has expired, was closed, or never existed. Its commands are not applied. */
    record SessionExpired(EntryId session) implements Rejection {
        @Override
        public String reason() {
            return "the session " + session + " has expired, or never was";
        }
    }

    /** Too many sessions are open, or this session has too many unacknowledged replies. */
    record SessionsFull(String reason, long retryAfterMillis) implements Rejection {}

    /** The changes are no longer kept. They start at {@code first}. */
    record ChangesGone(Index first) implements Rejection {
        @Override
        public String reason() {
            return "the changes are kept from index "
                    + first
                    + " on: list again, and watch from the index after that of the listing";
        }
    }

    /** The request is invalid. */
    record BadRequest(String reason) implements Rejection {}
}
