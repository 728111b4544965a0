package io.ringfence.persistence.internal.snapshot;

import io.ringfence.protocol.EntryId;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Identifies a snapshot by its log position, its content and its chunk size. Equal ids have
 * identical chunks on every replica, so one snapshot can be fetched from several sources, and the
 * chunks of different snapshots never mix.
 *
 * @param entryId the last entry applied to the state
 * @param digest the SHA-256 of the concatenated chunks, in lower-case hexadecimal. Equal states
 *     have equal digests, whatever the chunk size
 * @param bytes the total size
 * @param chunkBytes the size of every chunk except the last, which holds the remainder
 */
public record ChunkedSnapshot(EntryId entryId, String digest, long bytes, int chunkBytes) {
    /** Ensures that a chunk and its envelope fit in one message between nodes. */
    public static final int CHUNK_BYTES_MAX = 1 << 20;

    private static final Pattern KEY = Pattern.compile("sha256:([0-9a-f]{64}):(\\d+):(\\d+)");

    public ChunkedSnapshot {
        if (!digest.matches("[0-9a-f]{64}")) {
            throw new IllegalArgumentException("invalid SHA-256: '" + digest + "'");
        }
        if (chunkBytes < 1 || chunkBytes > CHUNK_BYTES_MAX) {
            throw new IllegalArgumentException("no chunk has " + chunkBytes + " bytes");
        }
        if (bytes < 1 || (bytes - 1) / chunkBytes >= Integer.MAX_VALUE) {
            throw new IllegalArgumentException("no snapshot has " + bytes + " bytes");
        }
    }

    /**
     * Whether the chunks are the copy of a segment (ADR 0009). It has no entry, and its name in
     * place of a digest.
     */
    public boolean isSegment() {
        return entryId.equals(EntryId.ZERO);
    }

    /** The number of chunks. They are numbered from 0. */
    public int chunks() {
        return (int) ((bytes - 1) / chunkBytes) + 1;
    }

    /** The size of a chunk in bytes. */
    public int sizeOf(int number) {
        return (int) Math.min(chunkBytes, bytes - (long) number * chunkBytes);
    }

    /** The digest, size and chunk size, as one string of at most 160 characters. */
    public String contentKey() {
        return "sha256:" + digest + ":" + bytes + ":" + chunkBytes;
    }

    /** Parses a {@link #contentKey()}, or throws {@link IllegalArgumentException}. */
    public static ChunkedSnapshot of(EntryId entryId, String contentKey) {
        Matcher key = KEY.matcher(contentKey);
        if (!key.matches()) {
            throw new IllegalArgumentException("invalid content key: '" + contentKey + "'");
        }
        return new ChunkedSnapshot(
                entryId,
                key.group(1),
                Long.parseLong(key.group(2)),
                Integer.parseInt(key.group(3)));
    }

    @Override
    public String toString() {
        if (isSegment()) return "the copy " + digest.substring(0, 40) + " of a segment";
        return "snapshot " + entryId + " " + digest.substring(0, 12) + " of " + bytes + " bytes";
    }
}
