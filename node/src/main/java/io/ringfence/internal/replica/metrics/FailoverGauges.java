package io.ringfence.internal.replica.metrics;

import io.ringfence.internal.replica.config.FailoverBound;

/** Gauges for the longest time without a leader that the node's settings allow. */
public final class FailoverGauges {
    private FailoverGauges() {}

    public static void register(MeterFactory meters, FailoverBound bound) {
        gauge(meters, "ended", bound.endedMillis());
        gauge(meters, "silent", bound.silentMillis());
    }

    private static void gauge(MeterFactory meters, String leader, long millis) {
        meters.with("leader", leader)
                .gauge(
                        "ringfence.failover.bound",
                        "seconds",
                        "Longest time to replace a leader that crashed or became"
                                + " unresponsive, when nothing else is slow or lost.",
                        () -> millis / 1_000.0);
    }
}
