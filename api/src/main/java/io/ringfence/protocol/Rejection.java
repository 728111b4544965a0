package io.ringfence.protocol;

/** The reason why a request was certainly not applied. */
public sealed interface Rejection {
    /** Returns a human-readable reason. */
    String reason();

    /** Whether this is an {@link Overloaded} of a full group, which waiting alone does not mend. */
    default boolean full() {
        return false;
    }

    /**
     * Whether this is an {@link Overloaded} for a request that uses a kind, a field or a constant
     * which not all nodes can read yet. The request succeeds once the nodes in the reason are
     * upgraded.
     */
    default boolean awaitsUpgrade() {
        return false;
    }

    /** No leader is serving. Retry later. */
    record NotServing(String reason) implements Rejection {}

    /**
     * The group cannot take the request now.
     *
     * @param full false if too many requests are pending: retry after the given time. True if the
     *     group has no room for what the command adds: a retry succeeds only after data was deleted
     *     or memory was added, as the reason explains
     */
    record Overloaded(long retryAfterMillis, String reason, boolean full) implements Rejection {
        private static final long FULL_RETRY_MILLIS = 1_000;
        private static final long UPGRADE_RETRY_MILLIS = 250;

        /** A part of the reason, so that it passes through the nodes of earlier builds. */
        private static final String UPGRADE = "waiting for an upgrade: ";

        /** Too many requests are pending. */
        public Overloaded(long retryAfterMillis) {
            this(retryAfterMillis, "overloaded: too much is pending, or memory is short", false);
        }

        /** The group is full. The reason names the limit, its figures and the remedy. */
        public static Overloaded ofFull(String reason) {
            return new Overloaded(FULL_RETRY_MILLIS, reason, true);
        }

        /** See {@link #awaitsUpgrade}. */
        public static Overloaded ofUpgrade(String reason) {
            return new Overloaded(UPGRADE_RETRY_MILLIS, UPGRADE + reason, false);
        }

        @Override
        public boolean awaitsUpgrade() {
            return reason.startsWith(UPGRADE);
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
