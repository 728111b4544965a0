package io.ringfence.persistence.internal.codec;

/**
 * A record cannot be decoded: it is damaged, malformed, or has an unsupported version. Decoding
 * never guesses: a replica with such a journal row does not start, and such a message is dropped.
 */
public final class CorruptRecord extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final String manifest;
    private final String wrong;

    public CorruptRecord(String manifest, String wrong) {
        this(manifest, wrong, null);
    }

    public CorruptRecord(String manifest, String wrong, Throwable cause) {
        super("corrupt record " + manifest + ": " + wrong, cause);
        this.manifest = manifest;
        this.wrong = wrong;
    }

    /** The manifest of the record; only the format ("E1") when the kind is unknown. */
    public String manifest() {
        return manifest;
    }

    /** A human-readable description of the problem. */
    public String wrong() {
        return wrong;
    }
}
