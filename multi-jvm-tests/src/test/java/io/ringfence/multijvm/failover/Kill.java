package io.ringfence.multijvm.failover;

import java.time.Duration;
import java.util.Map;

/**
 * What it cost that a leader was killed.
 *
 * @param signalNanos when, as {@link System#nanoTime} tells it
 * @param outage from the signal to the first write that was acknowledged after it
 * @param gap in which nothing was acknowledged, as the clients saw it
 * @param outcomes from the signal until every write under way had an outcome
 * @param phases how many ms each phase of the failover took, in their order
 */
record Kill(
        long signalNanos,
        Duration outage,
        Duration gap,
        Duration outcomes,
        Map<String, Long> phases) {}
