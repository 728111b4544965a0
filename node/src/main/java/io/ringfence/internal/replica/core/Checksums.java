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

    /** Collects the small parts of an entry, because each call of a CRC has its own cost. */
    private final byte[] pending = new byte[512];

    private int size;

    Checksums() {
        super("CRC-32C and CRC-32");
    }

    @Override
    protected void engineUpdate(byte input) {
        if (size == pending.length) flush();
        pending[size++] = input;
    }

    @Override
    protected void engineUpdate(byte[] input, int offset, int length) {
        if (size + length > pending.length) {
            flush();
            add(input, offset, length);
        } else {
            System.arraycopy(input, offset, pending, size, length);
            size += length;
        }
    }

    private void flush() {
        add(pending, 0, size);
        size = 0;
    }

    private void add(byte[] input, int offset, int length) {
        first.update(input, offset, length);
        second.update(input, offset, length);
    }

    @Override
    protected byte[] engineDigest() {
        flush();
        byte[] both =
                ByteBuffer.allocate(Long.BYTES)
                        .putInt((int) first.getValue())
                        .putInt((int) second.getValue())
                        .array();
        engineReset();
        return both;
    }

    @Override
    protected void engineReset() {
        size = 0;
        first.reset();
        second.reset();
    }
}
