package io.ringfence.internal.replica.core;

import io.ringfence.persistence.internal.snapshot.ChunkFailure;

/**
 * A snapshot is intact, but the state machine's codec cannot read it. The node stops, and changes
 * nothing on disk: with the right release or more memory it continues as if nothing had happened.
 */
final class UnreadableState extends RuntimeException {
    /**
     * @param written the codec version that wrote the snapshot
     * @param known the codec version of this node
     */
    UnreadableState(int written, int known, Throwable cause) {
        super(
                cause.getMessage() + "; nothing was changed: " + advice(written, known, cause),
                cause);
    }

    private static String advice(int written, int known, Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof OutOfMemoryError) {
                return "give the node more heap (-Xmx), and start it again";
            }
        }
        if (!(failure instanceof ChunkFailure.Unreadable)) {
            return "correct that, and start the node again";
        }
        String versions = " (it is of version %d, this one writes %d)".formatted(written, known);
        return "start the release that wrote it, or a later one"
                + (written == known ? "" : versions);
    }

    @SuppressWarnings("OverrideThrowableToString") // people are shown the message alone
    @Override
    public String toString() {
        return getMessage();
    }
}
