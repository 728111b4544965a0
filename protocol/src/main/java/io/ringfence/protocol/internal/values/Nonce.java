package io.ringfence.protocol.internal.values;

/** Correlates a response with its request, because a mailbox outlives an actor's restart. */
public record Nonce(long value) {
    @Override
    public String toString() {
        return Long.toString(value);
    }
}
