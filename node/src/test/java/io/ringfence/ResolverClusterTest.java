package io.ringfence;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Join;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A replica joins a running cluster that uses Akka's Split Brain Resolver. */
class ResolverClusterTest {
    private static final Config RESOLVER =
            ConfigFactory.parseString(
                            "akka.cluster.downing-provider-class ="
                                    + " akka.cluster.sbr.SplitBrainResolverProvider")
                    .withFallback(TestSettings.QUICK_CLUSTER);

    private static final Config EXISTING =
            ConfigFactory.parseString(
                    """
                    akka.actor.provider = cluster
                    akka.remote.artery.canonical { hostname = 127.0.0.1, port = 0 }
                    akka.coordinated-shutdown.run-by-actor-system-terminate = off
                    """);

    @ParameterizedTest
    @ValueSource(strings = {"shared", "guest"})
    void aReplicaJoinsIt(String system) {
        Config own =
                ConfigFactory.parseString(
                        "akka.actor.provider = cluster, ringfence.actor-system = " + system);
        Config existing = RESOLVER.withFallback(EXISTING).withFallback(ConfigFactory.load());
        ActorSystem<Void> member = ActorSystem.create(Behaviors.empty(), "test", existing);
        try (TestNode node =
                TestNode.start(
                        "r1", Disk.empty(), new Counter(), own.withFallback(RESOLVER), "r1")) {
            Cluster first = Cluster.get(member);
            first.manager().tell(Join.create(first.selfMember().address()));
            Cluster.get(node.system()).manager().tell(Join.create(first.selfMember().address()));
            node.awaitMembersUp(2);
            assertThat(
                            node.group()
                                    .submit("1", TestNode.TIMEOUT)
                                    .toCompletableFuture()
                                    .join()
                                    .orElseThrow())
                    .isEqualTo(1);
        } finally {
            member.terminate();
            member.getWhenTerminated().toCompletableFuture().join();
        }
    }
}
