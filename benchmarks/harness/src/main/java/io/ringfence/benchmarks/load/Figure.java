package io.ringfence.benchmarks.load;

/** What one process measures of one system. */
public enum Figure {
    /** Durable writes, over and over the same keys. */
    WRITES,
    /** Linearizable reads of keys that all have a value. */
    READS,
    /** What a server costs that nobody asks for anything. */
    IDLE,
    /** Writes, and what operators wait for, with as many keys as the task says. */
    SIZES,
    /** Writes of a client and of {@code wrk}, in turns at the same server. */
    WRK,
    /** Writes while the round trip between the servers takes longer. */
    DELAYS
}
