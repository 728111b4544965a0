package io.ringfence.multijvm.consistency;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.ClusterExtension;
import io.ringfence.multijvm.harness.ClusterPlan;
import io.ringfence.multijvm.harness.SharesCluster;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.multijvm.harness.history.History;
import io.ringfence.multijvm.harness.load.Gateway;
import io.ringfence.multijvm.harness.load.HistoryCheck;
import io.ringfence.multijvm.harness.load.HistoryLoad;
import io.ringfence.multijvm.harness.load.HttpGateway;
import io.ringfence.multijvm.harness.load.ServiceGateway;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Linearizability for clients of the actor API that share keys with HTTP clients. */
@SharesCluster
@Tag("release")
class ServiceHistoryIT {
    /** One of the clients that use the service as their gateway. */
    private static final String SERVED = "c2";

    private static final int SERVED_MIN = 50;

    @RegisterExtension
    static final ClusterExtension CLUSTER = new ClusterExtension(ClusterPlan.DEFAULT);

    @Test
    @DisplayName("C5 a service's requests by the actor API and others over HTTP are linearizable")
    void theHistoryIsLinearizable(TestCluster cluster) {
        Gateway http = new HttpGateway(cluster, new Random(1), false);
        Gateway more = new HttpGateway(cluster, new Random(2), false);
        Gateway stubborn = new HttpGateway(cluster, new Random(3), true);
        try (ServiceGateway service = ServiceGateway.open(cluster)) {
            List<Gateway> gateways =
                    List.of(http, stubborn, service, service, service, more, service);
            try (HistoryLoad load = HistoryLoad.start(cluster, "c5-service", gateways)) {
                LeaderFaults faults = new LeaderFaults(cluster, load);
                faults.kill();
                faults.pause();
                History history = load.stop();
                assertThat(history.count(o -> o.client().equals(SERVED) && !o.isOpen()))
                        .isGreaterThan(SERVED_MIN);
                HistoryCheck.of(history, "ServiceHistoryIT");
            }
        }
    }
}
