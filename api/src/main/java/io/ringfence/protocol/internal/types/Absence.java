package io.ringfence.protocol.internal.types;

import java.util.Locale;

/** What a release reads for a field that the JSON lacks. A shape stores the labels (ADR 0072). */
public enum Absence {
    /** Null, 0, false or empty, as in a plain record. The shape does not list such a field. */
    BLANK,
    /** Null, where a plain record has an empty collection. */
    NULL,
    /** An initial value, a builder's default, or what a constructor substitutes. */
    INITIAL,
    /** The class rejects such JSON, or the shape is from before data format 5. */
    UNKNOWN,
    /** The default that the group has stored, or else blank. Listed once for the whole class. */
    KOTLIN;

    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    static Absence of(String label) {
        return valueOf(label.toUpperCase(Locale.ROOT));
    }
}
