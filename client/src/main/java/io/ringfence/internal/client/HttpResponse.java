package io.ringfence.internal.client;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;

/** A node's response. Header names are case-insensitive, and only the first value is kept. */
public record HttpResponse(int status, Map<String, String> headers, byte[] body) {
    static final int OK = 200;

    public boolean isOk() {
        return status == OK;
    }

    public String text() {
        return new String(body, StandardCharsets.UTF_8);
    }

    public Optional<String> header(String name) {
        return Optional.ofNullable(headers.get(name));
    }
}
