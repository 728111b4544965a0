package io.ringfence.requests;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.Counter;
import io.ringfence.Disk;
import io.ringfence.TestMember;
import io.ringfence.TestNode;
import io.ringfence.api.VotersDowning;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A member without a replica, which uses only Ringfence's downing provider. */
@Tag("ci")
class LostServiceTest {
    private static final String[] VOTERS = {"r1", "r2", "r3"};

    /** Only missing heartbeats reveal the loss of a member without a replica. */
    private static final Config HEARTBEATS =
            ConfigFactory.parseString(
                    "akka.cluster.failure-detector.acceptable-heartbeat-pause = 4 s");

    private static final Config DOWNING =
            ConfigFactory.parseString(
                    "akka.cluster.downing-provider-class = " + VotersDowning.class.getName());

    private final List<TestNode> nodes = new ArrayList<>();

    @BeforeEach
    void start() {
        for (String replica : VOTERS) {
            nodes.add(
                    TestNode.start(replica, Disk.empty(), new Counter(false), HEARTBEATS, VOTERS));
        }
        nodes.forEach(node -> node.join(nodes.get(0)));
        assertThat(nodes.get(0).done("1")).isEqualTo(1);
        nodes.forEach(node -> node.awaitMembersUp(3));
    }

    @AfterEach
    void stop() {
        TestNode.closeAll(nodes);
    }

    @Test
    void theVotersDownACrashedService() {
        TestMember service = TestMember.application(DOWNING).join(nodes.get(0));
        nodes.forEach(node -> node.awaitMembersUp(4));
        service.crash();
        nodes.forEach(node -> node.awaitMembersUp(3));
        assertThat(nodes.get(1).done("2")).isEqualTo(3);
    }
}
