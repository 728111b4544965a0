package io.ringfence.persistence.internal.snapshot;

import java.sql.SQLException;

/** An error of a chunk store, with a human-readable message. */
public abstract sealed class ChunkFailure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private ChunkFailure(String message, Throwable cause) {
        super(message, cause);
    }

    /**
     * The stored bytes differ from those that were written. Remove them and fetch them again. If
     * every chunk checksum matches but the snapshot digest does not, remove all chunks. Any
     * operation can fail with this error when PostgreSQL finds a damaged page.
     */
    public static final class Corrupt extends ChunkFailure {
        private static final long serialVersionUID = 1L;

        /** The chunk number; -1 if the damage cannot be traced to one chunk. */
        private final int number;

        public Corrupt(ChunkedSnapshot snapshot, int number, String problem) {
            super("chunk " + number + " of " + snapshot + " is corrupt: " + problem, null);
            this.number = number;
        }

        public Corrupt(ChunkedSnapshot snapshot, String problem) {
            super(snapshot + " is corrupt: " + problem, null);
            this.number = -1;
        }

        /** A damaged page that PostgreSQL reported. */
        public Corrupt(String message, SQLException cause) {
            super(message, cause);
            this.number = -1;
        }

        public int number() {
            return number;
        }

        /** Whether the damage cannot be traced to one chunk. */
        public boolean ofTheWhole() {
            return number < 0;
        }
    }

    /** The store has no such chunk. */
    public static final class Missing extends ChunkFailure {
        private static final long serialVersionUID = 1L;

        private final int number;

        public Missing(ChunkedSnapshot snapshot, int number) {
            super("chunk " + number + " of " + snapshot + " is missing", null);
            this.number = number;
        }

        public int number() {
            return number;
        }
    }

    /**
     * The snapshot is complete and intact, but could not be decoded, for example because memory ran
     * out or another version wrote it. The cause gives the reason. Do not remove the chunks.
     */
    public static final class Unreadable extends ChunkFailure {
        private static final long serialVersionUID = 1L;

        public Unreadable(ChunkedSnapshot snapshot, Throwable cause) {
            super(snapshot + " is intact, but cannot be decoded: " + cause, cause);
        }
    }

    /**
     * Another process has claimed the replica's chunks. The operation changed nothing, and this
     * store can never write or remove again, so do not retry.
     */
    public static final class Fenced extends ChunkFailure {
        private static final long serialVersionUID = 1L;

        public Fenced(String persistenceId, long claim) {
            super(
                    "the chunks of %s were claimed by another process after ours, claim %d"
                            .formatted(persistenceId, claim),
                    null);
        }
    }

    /**
     * The database did not respond in time. The operation may have been applied, and is safe to
     * retry.
     */
    public static final class Unavailable extends ChunkFailure {
        private static final long serialVersionUID = 1L;

        public Unavailable(String what, Throwable cause) {
            super(what, cause);
        }
    }
}
