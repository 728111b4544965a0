package io.ringfence.internal.replica.core;

import io.ringfence.SnapshotFailure;
import io.ringfence.internal.replica.state.SnapshotVerifier;
import io.ringfence.persistence.internal.snapshot.ChunkFailure;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.internal.effects.StateUnavailable;

/** Describes failed snapshots for operators: the consequence, the cause, and what to do. */
final class SnapshotFailures {
    /** The status travels between nodes, and an exception may print a whole state. */
    private static final int CAUSE_CHARS_MAX = 1_000;

    private static final String CORRECT =
            "Correct the snapshot codec or the state's types, or remove the value from the state,"
                    + " and then take a snapshot";

    private SnapshotFailures() {}

    static SnapshotFailure unwritten(EntryId at, Throwable cause) {
        return own(at, "could not be written", cause);
    }

    static SnapshotFailure unverified(EntryId at, Throwable cause) {
        if (!(cause instanceof SnapshotVerifier.Unverifiable)) {
            return own(at, "could not be read back", cause);
        }
        return own(
                at,
                "could not be read back, because the heap has no room for a second copy of the"
                        + " state and decoding in slices failed",
                cause.getCause(),
                "Override SnapshotCodec.verify so that it checks one record at a time, or give"
                        + " the JVM more heap (-Xmx)");
    }

    /** For a snapshot from another replica. */
    static SnapshotFailure unreadable(EntryId at, Throwable cause) {
        return new SnapshotFailure(
                at,
                ("the snapshot at %s from another replica cannot be decoded (%s). This replica"
                                + " keeps its own data, and does not catch up. Upgrade all nodes"
                                + " to the same release, and then take a snapshot")
                        .formatted(at, abbreviated(cause)));
    }

    private static SnapshotFailure own(EntryId at, String what, Throwable cause) {
        return own(at, what, cause, advice(cause));
    }

    private static SnapshotFailure own(EntryId at, String what, Throwable cause, String advice) {
        return new SnapshotFailure(
                at,
                "the snapshot at %s %s (%s). The log is not compacted, and grows in memory. %s"
                        .formatted(at, what, abbreviated(cause), advice));
    }

    private static String advice(Throwable cause) {
        if (cause instanceof ChunkFailure) {
            return "Check the replica's database and its disk, and then take a snapshot";
        }
        if (cause instanceof StateUnavailable) {
            return "Check the disk of the data directory and its free space, and then take a"
                    + " snapshot";
        }
        if (cause instanceof SnapshotRoom.Exhausted) {
            return "Free or enlarge the disk, or delete data";
        }
        if (cause instanceof OutOfMemoryError) return "Give the JVM more heap (-Xmx)";
        return CORRECT;
    }

    private static String abbreviated(Throwable cause) {
        String text = cause.toString();
        if (text.length() > CAUSE_CHARS_MAX) text = text.substring(0, CAUSE_CHARS_MAX) + "…";
        return text.replaceAll("\\s+", " ");
    }
}
