package io.ringfence.persistence.internal.codec;

import io.airlift.compress.MalformedInputException;
import io.airlift.compress.lz4.Lz4Compressor;
import io.airlift.compress.lz4.Lz4Decompressor;
import io.ringfence.protocol.internal.replica.Event;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * An append that is stored compressed (ADR 0009). The row has a checksum, the length of the plain
 * row in four bytes, and the plain row as an LZ4 block. It is read as the event itself.
 */
public record CompressedEntries(Event.EntriesAppended event) {
    public static final String FORMAT = "E8";
    public static final String MANIFEST = FORMAT + ":EntriesAppended";

    private static final String PLAIN_MANIFEST = EventCodec.FORMAT + ":EntriesAppended";
    private static final int HEAD_BYTES = Checksummed.BYTES + Integer.BYTES;

    /** No LZ4 block expands by more. */
    private static final int RATIO_MAX = 255;

    /** Each compressor has a table of 16 KiB. */
    private static final ThreadLocal<Lz4Compressor> COMPRESSOR =
            ThreadLocal.withInitial(Lz4Compressor::new);

    /** Reads the row back, because a fault of the compressor would damage all replicas alike. */
    public byte[] encode() {
        byte[] plain = EventCodec.encode(event);
        Lz4Compressor lz4 = COMPRESSOR.get();
        byte[] row = new byte[HEAD_BYTES + lz4.maxCompressedLength(plain.length)];
        ByteBuffer.wrap(row).putInt(Checksummed.BYTES, plain.length);
        int length = lz4.compress(plain, 0, plain.length, row, HEAD_BYTES, row.length - HEAD_BYTES);
        byte[] sealed = Checksummed.seal(Arrays.copyOf(row, HEAD_BYTES + length));
        if (Arrays.equals(expand(MANIFEST, sealed), plain)) return sealed;
        throw new CorruptRecord(MANIFEST, "it does not expand to the bytes that were compressed");
    }

    /** Throws {@link CorruptRecord}. A damaged row never reaches the decompressor. */
    public static Event decode(String manifest, byte[] row) {
        return EventCodec.decode(PLAIN_MANIFEST, expand(manifest, row));
    }

    private static byte[] expand(String manifest, byte[] row) {
        Checksummed.check(manifest, row);
        RecordDecoder.checkManifest(manifest, MANIFEST);
        int length = row.length > HEAD_BYTES ? ByteBuffer.wrap(row).getInt(Checksummed.BYTES) : 0;
        if (length <= 0 || length / RATIO_MAX > row.length) {
            throw new CorruptRecord(
                    manifest, "its " + row.length + " bytes cannot expand to " + length);
        }
        byte[] plain = new byte[length];
        try {
            new Lz4Decompressor()
                    .decompress(row, HEAD_BYTES, row.length - HEAD_BYTES, plain, 0, length);
        } catch (MalformedInputException e) {
            throw new CorruptRecord(manifest, e.getMessage(), e);
        }
        return plain;
    }
}
