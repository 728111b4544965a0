package io.ringfence.internal.metrics;

import io.micrometer.core.instrument.Tags;

/**
 * The metrics of one group on one node. Each part has one writer. Without a registry they cost
 * little more than reading the clock.
 */
public record GroupMetrics(ReplicaMetrics replica, LeaderMetrics leader, RouterMetrics router) {
    public static GroupMetrics of(MeterFactory meterFactory, String group, Tags tags) {
        return new GroupMetrics(
                new ReplicaMetrics(meterFactory, group, tags),
                new LeaderMetrics(meterFactory, tags),
                new RouterMetrics(meterFactory, tags));
    }

    /** Metrics that are recorded nowhere. */
    public static GroupMetrics none() {
        return of(new MeterFactory(), "-", Tags.empty());
    }
}
