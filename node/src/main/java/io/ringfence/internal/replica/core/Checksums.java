package io.ringfence.internal.replica.core;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;

/**
 * CRC-32C and CRC-32 of the same bytes. Their polynomials have no common factor, so together they
 * are a CRC of 64 bits. It detects accidents, and not attacks.
 */
final class Checksums extends MessageDigest {
    private final CRC32C first = new CRC32C();
    private final CRC32 second = new CRC32();

    Checksums() {
        super("CRC-32C and CRC-32");
    }

    @Override
    protected void engineUpdate(byte input) {
        first.update(input);
        second.update(input);
    }

    @Override
    protected void engineUpdate(byte[] input, int offset, int length) {
        first.update(input, offset, length);
        second.update(input, offset, length);
    }

    @Override
    protected byte[] engineDigest() {
        long both = first.getValue() << Integer.SIZE | second.getValue();
        engineReset();
        return ByteBuffer.allocate(Long.BYTES).putLong(both).array();
    }

    @Override
    protected void engineReset() {
        first.reset();
        second.reset();
    }
}
