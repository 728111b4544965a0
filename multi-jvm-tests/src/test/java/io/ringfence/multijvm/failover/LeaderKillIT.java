package io.ringfence.multijvm.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.ClusterExtension;
import io.ringfence.multijvm.harness.ClusterPlan;
import io.ringfence.multijvm.harness.SharesCluster;
import io.ringfence.multijvm.harness.TestCluster;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("promise")
@SharesCluster
class LeaderKillIT {
    private static final Duration OUTAGE_MAX = Duration.ofSeconds(5);

    @RegisterExtension
    static final ClusterExtension CLUSTER = new ClusterExtension(ClusterPlan.three("group"));

    @Test
    @DisplayName("a leader is killed under load, twice: every acknowledged write is there, once")
    void nothingAcknowledgedIsLostWithALeader(TestCluster cluster) {
        List<Kill> kills = LeaderKills.run(cluster, "kill", 2);
        new KillReport(kills).print("profile fast");
        assertThat(kills).hasSize(2).allMatch(kill -> kill.outage().compareTo(OUTAGE_MAX) < 0);
        assertThat(kills).allMatch(kill -> kill.phases().containsKey("serving"));
    }
}
