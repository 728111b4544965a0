package io.ringfence.persistence.internal.snapshot;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.function.Function;
import java.util.function.IntFunction;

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

    /**
     * Reads the header, and returns the version of the snapshot.
     *
     * @param take reads that many bytes
     * @param unknown creates the exception for any other header, from the reason
     */
    static <X extends Exception> int readVersion(
            IntFunction<byte[]> take, Function<String, X> unknown) throws X {
        return switch (new String(take.apply(HEADER.length()), StandardCharsets.US_ASCII)) {
            case HEADER -> 1;
            case HEADER_WITH_SESSIONS -> 2;
            case HEADER_WITH_EFFECTS -> 3;
            default ->
                    throw unknown.apply(
                            "it does not start with a snapshot header of version 1 to 3");
        };
    }

    public static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError("every Java platform has SHA-256", e);
        }
    }
}
