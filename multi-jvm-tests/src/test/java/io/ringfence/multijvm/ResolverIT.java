package io.ringfence.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A cluster that keeps Akka's Split Brain Resolver, which downs nobody before 20 s are over. */
class ResolverIT {
    private static final int KILLS = Integer.getInteger("kills", 3);

    /** Far above what is measured, and far below what the resolver takes. */
    private static final Duration OUTAGE_MAX = Duration.ofSeconds(5);

    @RegisterExtension
    static final ClusterExtension CLUSTER =
            new ClusterExtension(
                    ClusterPlan.three("resolver").withConfig("split-brain-resolver.conf"));

    @Test
    @DisplayName(
            "G1 a leader is killed in a cluster with Akka's resolver, again and again: another"
                    + " leads at once, and the killed node returns")
    void nobodyWaitsForTheResolver(TestCluster cluster) {
        List<Kill> kills = LeaderKills.run(cluster, "resolver", KILLS);
        new KillReport(kills).print("Akka's resolver, profile fast");
        assertThat(kills).hasSize(KILLS);
        assertThat(kills).allMatch(kill -> kill.outage().compareTo(OUTAGE_MAX) < 0);
    }
}
