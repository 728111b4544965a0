package io.ringfence.internal.metrics;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Tags;
import io.ringfence.FailoverBound;

/** Gauges for the longest time without a leader that the node's settings allow. */
public final class FailoverGauges {
    private FailoverGauges() {}

    public static void register(MeterFactory meterFactory, FailoverBound bound) {
        gauge(meterFactory, "ended", bound.endedMillis());
        gauge(meterFactory, "silent", bound.silentMillis());
    }

    private static void gauge(MeterFactory meterFactory, String leader, long millis) {
        meterFactory.gauge(
                Gauge.builder("ringfence.failover.bound", () -> millis / 1_000.0)
                        .baseUnit("seconds")
                        .tags(Tags.of("leader", leader))
                        .description(
                                "Longest time to replace a leader that crashed or became"
                                        + " unresponsive, when nothing else is slow or lost."));
    }
}
