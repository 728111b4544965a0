package io.ringfence.multijvm.consistency;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.ClusterExtension;
import io.ringfence.multijvm.harness.ClusterPlan;
import io.ringfence.multijvm.harness.SharesCluster;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.multijvm.harness.history.History;
import io.ringfence.multijvm.harness.load.Door;
import io.ringfence.multijvm.harness.load.HistoryLoad;
import io.ringfence.multijvm.harness.load.HttpDoor;
import io.ringfence.multijvm.harness.load.Judgement;
import io.ringfence.multijvm.harness.load.ServiceDoor;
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
        Door http = new HttpDoor(cluster, new Random(1), false);
        Door more = new HttpDoor(cluster, new Random(2), false);
        Door stubborn = new HttpDoor(cluster, new Random(3), true);
        try (ServiceDoor service = ServiceDoor.open(cluster)) {
            List<Door> gateways = List.of(http, stubborn, service, service, service, more, service);
            try (HistoryLoad load = HistoryLoad.start(cluster, "c5-service", gateways)) {
                LeaderFaults faults = new LeaderFaults(cluster, load);
                faults.kill();
                faults.pause();
                History history = load.stop();
                assertThat(history.count(o -> o.client().equals(SERVED) && !o.isOpen()))
                        .isGreaterThan(SERVED_MIN);
                Judgement.of(history, "ServiceHistoryIT");
            }
        }
    }
}
