package io.ringfence;

/** A task or an outbox handler that runs whenever this node leads. */
public interface Registration extends AutoCloseable {
    /** Interrupts the current run, without waiting for it, and starts no further run. */
    @Override
    void close();
}
