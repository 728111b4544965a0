package io.ringfence.internal.client;

import java.io.IOException;

/** A request failed before its first byte was sent, so no node can have applied it. */
public final class NotSent extends IOException {
    NotSent(String reason, Throwable cause) {
        super(reason, cause);
    }
}
