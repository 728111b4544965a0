package io.ringfence.multijvm.harness;

import org.apache.hc.core5.http.HttpRequest;

/** The precondition of a write, as a request header. */
public record Condition(String header, String value) {
    public static final Condition NONE = new Condition("", "");
    public static final Condition ABSENT = new Condition("If-None-Match", "*");

    public static Condition version(long version) {
        return new Condition("If-Match", "\"" + version + "\"");
    }

    void addTo(HttpRequest request) {
        if (!header.isEmpty()) request.addHeader(header, value);
    }
}
