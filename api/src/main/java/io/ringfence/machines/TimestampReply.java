package io.ringfence.machines;

/** The reply of the timestamp oracle. */
public sealed interface TimestampReply extends SuiteReply {
    /** The timestamps {@code first} to {@code first + count - 1}, issued to this client only. */
    record Taken(long first, int count) implements TimestampReply {}
}
