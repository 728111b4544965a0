package io.ringfence.persistence.internal.snapshot;

import io.ringfence.protocol.internal.Digest;
import io.ringfence.protocol.internal.values.SnapshotId;
import java.nio.ByteBuffer;
import java.util.HexFormat;

/**
 * Converts between the snapshot ids of the protocol and those of the chunk store. The protocol
 * treats the content id as opaque; it consists of the SHA-256, the total size and the chunk size.
 */
public final class ChunkNames {
    private static final int SHA_256_BYTES = 32;
    private static final int CONTENT_BYTES = SHA_256_BYTES + Long.BYTES + Integer.BYTES;

    private ChunkNames() {}

    public static SnapshotId id(ChunkedSnapshot snapshot) {
        return new SnapshotId(snapshot.entryId(), content(snapshot));
    }

    public static Digest content(ChunkedSnapshot snapshot) {
        return Digest.of(
                ByteBuffer.allocate(CONTENT_BYTES)
                        .put(HexFormat.of().parseHex(snapshot.digest()))
                        .putLong(snapshot.bytes())
                        .putInt(snapshot.chunkBytes())
                        .array());
    }

    /** Throws {@link IllegalArgumentException} if the content id is malformed. */
    public static ChunkedSnapshot of(SnapshotId id) {
        byte[] content = id.content().toByteArray();
        if (content.length != CONTENT_BYTES) {
            throw new IllegalArgumentException("invalid snapshot content id: " + id);
        }
        ByteBuffer numbers = ByteBuffer.wrap(content, SHA_256_BYTES, CONTENT_BYTES - SHA_256_BYTES);
        String digest = id.content().hex().substring(0, 2 * SHA_256_BYTES);
        return new ChunkedSnapshot(id.at(), digest, numbers.getLong(), numbers.getInt());
    }
}
