package io.ringfence.persistence.snapshot;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** The bytes of a snapshot, before they are cut into chunks: a word, then records. */
public final class RecordStream {
    /** The first bytes; they say what this is, and the version of what follows. */
    public static final String WORD = "ringfence snapshot 1\n";

    /** Of the same length. The records of the sessions come before those of the state. */
    static final String WORD_WITH_SESSIONS = "ringfence snapshot 2\n";

    /** Of the same length. The sessions come first, then the timers and the outboxes. */
    static final String WORD_WITH_EFFECTS = "ringfence snapshot 3\n";

    /** Before each record: how many bytes it has, big-endian. */
    static final int LENGTH_BYTES = 4;

    private RecordStream() {}

    static byte[] bytes(String word) {
        return word.getBytes(StandardCharsets.US_ASCII);
    }

    static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError("every Java platform has SHA-256", e);
        }
    }
}
