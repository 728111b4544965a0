package io.ringfence.multijvm.restarts;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.ClusterExtension;
import io.ringfence.multijvm.harness.ClusterPlan;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.ReplicaView;
import io.ringfence.multijvm.harness.Report;
import io.ringfence.multijvm.harness.SharesCluster;
import io.ringfence.multijvm.harness.TestCluster;
import java.time.Duration;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Isolated;

/** How soon a group serves again that had lost its majority. */
@Isolated("it bounds the time that a JVM needs after its start")
@SharesCluster
class ReturnIT {
    @RegisterExtension
    static final ClusterExtension CLUSTER = new ClusterExtension(ClusterPlan.three("group"));

    @Test
    @DisplayName("two are killed and one of them comes back: the two that run serve within 5 s")
    void oneOfTwoComesBack(TestCluster cluster) {
        ReplicaView leader = cluster.awaitLevel(TestCluster.FORMING);
        Node back = cluster.others(leader.replica()).get(0);
        cluster.kill(back.replica());
        cluster.kill(leader.replica());
        cluster.start(back.replica());
        cluster.await("it answers", TestCluster.FORMING, () -> back.view().isPresent());
        long begunNanos = System.nanoTime();
        cluster.awaitLeaderAbove(leader.servingEpoch(), TestCluster.FORMING);
        Duration silence = Duration.ofNanos(System.nanoTime() - begunNanos);
        Report.line("one of two is back: served %d ms later", silence.toMillis());
        assertThat(silence).isLessThan(Duration.ofSeconds(5));
        cluster.start(leader.replica());
    }
}
