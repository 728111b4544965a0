package io.ringfence.internal.replica.metrics;

/**
 * The metrics of one group on one node. Each part has one writer. Without a registry they cost
 * little more than reading the clock.
 */
public record GroupMetrics(ReplicaMetrics replica, LeaderMetrics leader, RouterMetrics router) {
    public static GroupMetrics of(MeterFactory meters, String group) {
        return new GroupMetrics(
                new ReplicaMetrics(meters, group),
                new LeaderMetrics(meters),
                new RouterMetrics(meters));
    }

    /** Metrics that are recorded nowhere. */
    public static GroupMetrics none() {
        return of(new MeterFactory(), "-");
    }
}
