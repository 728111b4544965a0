package io.ringfence.machines;

/** The reply of an atomic counter: its value after the command. */
public sealed interface CounterReply {
    /** The value after the command. */
    record Value(long value) implements CounterReply {}

    /** The counter did not have the expected value, and still has this one. */
    record Mismatch(long value) implements CounterReply {}
}
