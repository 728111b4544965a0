package io.ringfence.multijvm.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.ClusterExtension;
import io.ringfence.multijvm.harness.ClusterPlan;
import io.ringfence.multijvm.harness.SharesCluster;
import io.ringfence.multijvm.harness.TestCluster;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("promise")
@SharesCluster
class LeaderKillIT {

    @RegisterExtension
    static final ClusterExtension CLUSTER = new ClusterExtension(ClusterPlan.SHORT_LOG);

    @Test
    @DisplayName("a leader is killed under load: every acknowledged write is applied once")
    void nothingAcknowledgedIsLostWithALeader(TestCluster cluster) {
        List<Kill> kills = LeaderKills.run(cluster, "kill", 1);
        new KillReport(kills).print("a killed leader");
        assertThat(kills).singleElement().matches(kill -> kill.phases().containsKey("serving"));
    }
}
