package io.ringfence.http.internal.token;

import java.util.Locale;

/** What a token may be allowed to do. */
public enum Right {
    READ_KEYS,
    WRITE_KEYS,
    READ_LEASES,
    WRITE_LEASES,
    TIMESTAMPS,
    STATUS,
    OPERATE,
    INSPECT;

    /** The response to a conditional write reveals the state, so writing includes reading. */
    boolean includes(Right other) {
        return this == other
                || (this == WRITE_KEYS && other == READ_KEYS)
                || (this == WRITE_LEASES && other == READ_LEASES)
                || (this == OPERATE && other == STATUS);
    }

    /** Whether it can be limited to the names with a prefix. */
    public boolean hasPrefix() {
        return this != TIMESTAMPS && this != STATUS && this != OPERATE && this != INSPECT;
    }

    /** The name in a token file. */
    public String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
