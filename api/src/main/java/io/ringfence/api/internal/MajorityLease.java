package io.ringfence.api.internal;

import com.typesafe.config.Config;
import java.util.Optional;

/** Checks for Akka's Split Brain Resolver with the strategy lease-majority. */
public final class MajorityLease {
    private static final String PACKAGE = "io.ringfence.api.coordination.";
    private static final String DOWNING = "akka.cluster.downing-provider-class";
    private static final String RESOLVER = "akka.cluster.sbr.SplitBrainResolverProvider";
    private static final String STRATEGY = "akka.cluster.split-brain-resolver.active-strategy";
    private static final String LEASE =
            "akka.cluster.split-brain-resolver.lease-majority.lease-implementation";

    private MajorityLease() {}

    /**
     * Returns why Akka's resolver cannot rely on the group; empty if it is not configured to.
     *
     * @param config the settings of an actor system whose leases are kept in its own cluster
     */
    public static Optional<String> danger(Config config) {
        if (!config.getString(DOWNING).equals(RESOLVER)) return Optional.empty();
        if (!config.getString(STRATEGY).equals("lease-majority")) return Optional.empty();
        String path = config.getString(LEASE) + ".lease-class";
        boolean ours =
                config.hasPath(path) && config.getString(path).equals(PACKAGE + "RingfenceLease");
        if (!ours) return Optional.empty();
        return Optional.of(
                STRATEGY
                        + " is lease-majority with a lease of this very cluster's group: where no"
                        + " side has a majority of its voters, nobody gets the lease, and the"
                        + " resolver would down all members; choose another strategy, or hand over"
                        + " a group of another cluster by "
                        + PACKAGE
                        + "LeaseGroupSetup");
    }
}
