package io.ringfence.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.Counter;
import io.ringfence.Disk;
import io.ringfence.TestMember;
import io.ringfence.TestNode;
import io.ringfence.TestSettings;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A replica joins a running cluster that uses Akka's Split Brain Resolver. */
class ResolverClusterTest {
    private static final Config RESOLVER =
            ConfigFactory.parseString(
                            "akka.cluster.downing-provider-class ="
                                    + " akka.cluster.sbr.SplitBrainResolverProvider")
                    .withFallback(TestSettings.QUICK_CLUSTER);

    @ParameterizedTest
    @ValueSource(strings = {"shared", "guest"})
    void aReplicaJoinsIt(String system) {
        Config own =
                ConfigFactory.parseString(
                        "akka.actor.provider = cluster, ringfence.actor-system = " + system);
        try (TestMember member = TestMember.application(RESOLVER);
                TestNode node =
                        TestNode.start(
                                "r1",
                                Disk.empty(),
                                new Counter(),
                                own.withFallback(RESOLVER),
                                "r1")) {
            node.join(member.join(member)).awaitMembersUp(2);
            assertThat(node.done("1")).isEqualTo(1);
        }
    }
}
