package io.ringfence.multijvm.harness;

import java.net.http.HttpRequest;

/** What must be so for a write to happen, as a header of the request. */
public record Condition(String header, String value) {
    public static final Condition NONE = new Condition("", "");
    public static final Condition ABSENT = new Condition("If-None-Match", "*");

    public static Condition version(long version) {
        return new Condition("If-Match", "\"" + version + "\"");
    }

    void addTo(HttpRequest.Builder request) {
        if (!header.isEmpty()) request.header(header, value);
    }
}
