package io.ringfence.protocol.internal;

import java.util.HexFormat;

/**
 * A digest in hexadecimal. The protocol only compares digests, and never computes them.
 *
 * @param version the encoding version of the digested data; different versions are not comparable
 * @param hex lower case, two digits a byte; empty for {@link #NONE}
 */
public record Digest(int version, String hex) {
    /** The absence of a digest. It contradicts no other. */
    public static final Digest NONE = new Digest("");

    private static final int BYTES_MAX = 64;

    public Digest {
        if (version < 0) throw new IllegalArgumentException("a version is not negative");
        if (hex.length() > 2 * BYTES_MAX) {
            throw new IllegalArgumentException("a digest has at most 64 bytes");
        }
        HexFormat.of().parseHex(hex);
    }

    /** For data that has only one encoding. */
    public Digest(String hex) {
        this(0, hex);
    }

    public static Digest of(byte[] bytes) {
        return of(0, bytes);
    }

    public static Digest of(int version, byte[] bytes) {
        return new Digest(version, HexFormat.of().formatHex(bytes));
    }

    public byte[] toByteArray() {
        return HexFormat.of().parseHex(hex);
    }

    public boolean isPresent() {
        return !hex.isEmpty();
    }

    /** True when both were computed in the same way, and differ. */
    boolean contradicts(Digest other) {
        boolean comparable = isPresent() && other.isPresent() && version == other.version;
        return comparable && !equals(other);
    }

    @Override
    public String toString() {
        return hex.isEmpty() ? "none" : hex;
    }
}
