package io.ringfence.protocol.internal.effects;

/**
 * The replica cannot read a part of its state from its disk. That is not a result of the request,
 * so it must never become an entry.
 */
public final class StateUnavailable extends RuntimeException {
    public StateUnavailable(String message) {
        super(message);
    }

    public StateUnavailable(String message, Throwable cause) {
        super(message, cause);
    }
}
