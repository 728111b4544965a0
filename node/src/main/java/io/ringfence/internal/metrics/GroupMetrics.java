package io.ringfence.internal.metrics;

import io.micrometer.core.instrument.Tags;

/**
 * The metrics of one group on one node. Each part has one writer. Without a registry they cost
 * little more than a look at the clock.
 */
public final class GroupMetrics {
    private final ReplicaMetrics replica;
    private final LeaderMetrics leader;
    private final RouterMetrics router;

    private GroupMetrics(ReplicaMetrics replica, LeaderMetrics leader, RouterMetrics router) {
        this.replica = replica;
        this.leader = leader;
        this.router = router;
    }

    public static GroupMetrics of(MeterFactory meterFactory, String group, Tags tags) {
        return new GroupMetrics(
                new ReplicaMetrics(meterFactory, group, tags),
                new LeaderMetrics(meterFactory, tags),
                new RouterMetrics(meterFactory, tags));
    }

    /** Into no registry. */
    public static GroupMetrics none() {
        return of(new MeterFactory(), "-", Tags.empty());
    }

    public ReplicaMetrics replica() {
        return replica;
    }

    public LeaderMetrics leader() {
        return leader;
    }

    public RouterMetrics router() {
        return router;
    }
}
