package io.ringfence.machines;

/** A command or query of an atomic counter. */
public sealed interface CounterCommand {
    /** Adds an amount, which may be negative. The reply is {@code Value} with the sum. */
    record Add(long delta) implements CounterCommand {}

    /** A query. The reply is {@code Value}. */
    record Get() implements CounterCommand {}

    /** Sets the counter if it has the expected value. Replies {@code Value} or {@code Mismatch}. */
    record CompareAndSet(long expected, long value) implements CounterCommand {}
}
