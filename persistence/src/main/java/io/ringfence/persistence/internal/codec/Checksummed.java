package io.ringfence.persistence.internal.codec;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Message;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Prefixes a stored record with its CRC-32C (four bytes, big-endian), so that disk corruption is
 * detected before decoding. Messages have no checksum, because the transport checks them.
 */
public final class Checksummed {
    public static final int BYTES = 4;

    private Checksummed() {}

    public static byte[] seal(Message record) {
        int size = record.getSerializedSize();
        byte[] sealed = new byte[BYTES + size];
        CodedOutputStream out = CodedOutputStream.newInstance(sealed, BYTES, size);
        try {
            record.writeTo(out);
        } catch (IOException e) {
            throw new UncheckedIOException("an array of the record's own size is too small", e);
        }
        out.checkNoSpaceLeft();
        return seal(sealed);
    }

    /** Overwrites the first bytes with the checksum of the others. */
    public static byte[] seal(byte[] sealed) {
        ByteBuffer.wrap(sealed).putInt(sum(sealed));
        return sealed;
    }

    /** Throws {@link CorruptRecord} unless the checksum matches. */
    static void check(String manifest, byte[] sealed) {
        if (sealed.length < BYTES) {
            throw new CorruptRecord(
                    manifest, "its " + sealed.length + " bytes end before its checksum does");
        }
        int stored = ByteBuffer.wrap(sealed).getInt();
        int computed = sum(sealed);
        if (stored != computed) {
            throw new CorruptRecord(
                    manifest,
                    "its checksum is %08x, but its %d bytes have %08x"
                            .formatted(stored, sealed.length - BYTES, computed));
        }
    }

    private static int sum(byte[] sealed) {
        CRC32C crc = new CRC32C();
        crc.update(sealed, BYTES, sealed.length - BYTES);
        return (int) crc.getValue();
    }
}
