package io.ringfence.entity.internal.encoding;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.zip.DeflaterInputStream;
import java.util.zip.InflaterInputStream;

/** Compresses bytes, and restores them. */
public final class Deflated {
    private Deflated() {}

    public static byte[] of(byte[] bytes) {
        try (InputStream in = new DeflaterInputStream(new ByteArrayInputStream(bytes))) {
            return in.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Throws {@link IllegalArgumentException} if the bytes are damaged, or restore to more. */
    public static byte[] restore(byte[] deflated, int bytesMax) {
        try (InputStream in = new InflaterInputStream(new ByteArrayInputStream(deflated))) {
            byte[] bytes = in.readNBytes(bytesMax);
            if (in.read() < 0) return bytes;
            throw new IllegalArgumentException("a repair may have at most " + bytesMax + " bytes");
        } catch (IOException e) {
            throw new IllegalArgumentException("the bytes of a repair are damaged", e);
        }
    }
}
