package io.ringfence.client;

import io.ringfence.internal.client.Request;

/** A condition for a write. */
public final class PutOption {
    private final String header;
    private final String value;
    private final String query;

    private PutOption(String header, String value, String query) {
        this.header = header;
        this.value = value;
        this.query = query;
    }

    /** Only if there is no such key. */
    public static PutOption ifAbsent() {
        return new PutOption("If-None-Match", "*", "");
    }

    /** Only if the key has that version. */
    public static PutOption ifVersion(long version) {
        return new PutOption("If-Match", "\"" + version + "\"", "");
    }

    /**
     * Writes only if that token holds the lease, and attaches the key to the lease. The key is
     * removed when the lease expires, is released, or is acquired again.
     */
    public static PutOption underLease(String lease, EntryId token) {
        return new PutOption("", "", "lease=" + Utf8.escaped(lease) + "&token=" + token);
    }

    Request applyTo(Request request) {
        return query.isEmpty() ? request.withHeader(header, value) : request.withQuery(query);
    }
}
