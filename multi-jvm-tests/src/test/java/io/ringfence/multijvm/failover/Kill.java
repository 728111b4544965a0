package io.ringfence.multijvm.failover;

import java.time.Duration;
import java.util.Map;

/**
 * The measured cost of killing a leader.
 *
 * @param signalNanos the time of the signal, by {@link System#nanoTime}
 * @param outage from the signal to the first write that was acknowledged after it
 * @param gap the time without acknowledgements, as the clients saw it
 * @param outcomes from the signal until every write in flight had an outcome
 * @param phases how many ms each phase of the failover took, in order
 */
record Kill(
        long signalNanos,
        Duration outage,
        Duration gap,
        Duration outcomes,
        Map<String, Long> phases) {}
