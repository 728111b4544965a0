package io.ringfence.requests;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.CoordinatedShutdown;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.Counter;
import io.ringfence.Disk;
import io.ringfence.TestMember;
import io.ringfence.TestNode;
import io.ringfence.TestPorts;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The nodes restart on their addresses, and form a cluster without the services. */
@Tag("ci")
class StrandedServiceTest {
    private static final Config SERVICE =
            ConfigFactory.parseString(
                    """
                    akka.cluster.downing-provider-class = io.ringfence.api.VotersDowning
                    akka.cluster.failure-detector.acceptable-heartbeat-pause = 3 s
                    """);

    private final List<TestMember> members = new ArrayList<>();

    @AfterEach
    void stop() {
        TestMember.closeAll(members);
    }

    /** The two clusters run side by side, because each service waits before it ends. */
    @Test
    void aServiceEndsWhetherTheNodesWereKilledOrHaveLeft() {
        Config killedAt = freePort();
        TestNode killed = startNode(killedAt);
        TestMember amongDeadMembers = startService(killed);
        Config leftAt = freePort();
        TestNode left = startNode(leftAt);
        TestMember alone = startService(left);

        killed.crash();
        startNode(killedAt);
        left.leave();
        startNode(leftAt);

        for (TestMember service : List.of(amongDeadMembers, alone)) {
            service.awaitEnd();
            assertThat(CoordinatedShutdown.get(service.system()).getShutdownReason())
                    .contains(CoordinatedShutdown.clusterDowningReason());
        }
    }

    private static Config freePort() {
        return ConfigFactory.parseString("akka.remote.artery.canonical.port = " + TestPorts.free());
    }

    private TestNode startNode(Config port) {
        TestNode node = TestNode.start("r1", Disk.empty(), new Counter(), port, "r1");
        members.add(node);
        assertThat(node.join(node).done("1")).isEqualTo(1);
        return node;
    }

    private TestMember startService(TestNode seed) {
        TestMember service = TestMember.application(SERVICE).join(seed);
        members.add(service);
        service.awaitMembersUp(2);
        return service;
    }
}
