package io.ringfence.benchmarks.load;

/** What one process measures of one system. */
public enum Figure {
    /** Durable writes that cycle through the same keys. */
    WRITES,
    /** Writes to keys of the first size, beside writers to keys of the last size. */
    MIXED,
    /** Linearizable reads of keys that all have a value. */
    READS,
    /** The resource usage of an idle server. */
    IDLE,
    /** Write throughput and the duration of operator tasks, with the task's number of keys. */
    SIZES,
    /** Writes by a client and by {@code wrk}, alternating on the same server. */
    WRK,
    /** Writes with added latency between the servers. */
    DELAYS,
    /** The time without writes after each server is killed. */
    PAUSES
}
