package io.ringfence;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Join;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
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

    private static Config service() {
        return ConfigFactory.parseString(
                        """
                        akka {
                          actor { provider = cluster, allow-java-serialization = off }
                          remote.artery.canonical { hostname = 127.0.0.1, port = 0 }
                          remote.artery.transport = tcp
                          cluster.downing-provider-class = "%s"
                          cluster.jmx.enabled = off
                          coordinated-shutdown.run-by-actor-system-terminate = off
                          coordinated-shutdown.run-by-jvm-shutdown-hook = off
                        }
                        """
                                .formatted(VotersDowning.class.getName()))
                .withFallback(TestSettings.QUICK_CLUSTER)
                .withFallback(ConfigFactory.load());
    }

    @Test
    void theVotersDownACrashedService() {
        ActorSystem<Void> service = ActorSystem.create(Behaviors.empty(), "test", service());
        Cluster.get(service)
                .manager()
                .tell(Join.create(Cluster.get(nodes.get(0).system()).selfMember().address()));
        nodes.forEach(node -> node.awaitMembersUp(4));
        service.terminate();
        service.getWhenTerminated().toCompletableFuture().join();
        nodes.forEach(node -> node.awaitMembersUp(3));
        assertThat(nodes.get(1).done("2")).isEqualTo(3);
    }
}
