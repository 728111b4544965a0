package io.ringfence.persistence.snapshot;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** The snapshot format before chunking: a fixed-size header, then length-prefixed records. */
public final class RecordStream {
    /** The header of version 1, which has only state records. */
    public static final String HEADER = "ringfence snapshot 1\n";

    /** The header of version 2: sessions precede the state. */
    static final String HEADER_WITH_SESSIONS = "ringfence snapshot 2\n";

    /** The header of version 3: sessions, timers and outboxes precede the state. */
    static final String HEADER_WITH_EFFECTS = "ringfence snapshot 3\n";

    /** The size of each record's big-endian length prefix. */
    static final int LENGTH_BYTES = 4;

    private RecordStream() {}

    static byte[] bytes(String header) {
        return header.getBytes(StandardCharsets.US_ASCII);
    }

    static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError("every Java platform has SHA-256", e);
        }
    }
}
