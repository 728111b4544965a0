package io.ringfence.internal.replica.leader;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.RingfenceConfig;
import io.ringfence.TestNode;
import io.ringfence.api.Outcome;
import io.ringfence.internal.replica.config.Settings;
import io.ringfence.internal.replica.message.RouterMessage;
import io.ringfence.protocol.EntryId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LeaderWarmupTest {
    private static Config config(String settings) {
        return RingfenceConfig.load(
                ConfigFactory.parseString("ringfence.replica = r1\n" + settings));
    }

    @ParameterizedTest
    @ValueSource(strings = {"default", "fast"})
    void aSecondLeaderIsElectedAndReplicates(String profile) {
        Settings settings = Settings.of(config("ringfence.profile = " + profile));
        // Each epoch has its no-op entry and 20 commands.
        assertThat(RulesWarmup.run(settings.leader())).isEqualTo(EntryId.of(2, 42));
    }

    @Test
    void aLeaderActorAnswersCommandsAndEverythingStops() {
        Config config =
                config(
                        """
                        ringfence.leader { election-timeout = 60 s, check-quorum = 60 s }
                        akka.remote.artery.canonical { hostname = 127.0.0.1, port = 0 }
                        akka.coordinated-shutdown.run-by-actor-system-terminate = off
                        """);
        ActorTestKit kit = ActorTestKit.create("test", config);
        try {
            TestProbe<RouterMessage> outcomes = kit.createTestProbe();
            ActorRef<Object> warmup =
                    kit.spawn(LeaderWarmup.create(Settings.of(config), outcomes.getRef()));
            assertThat(
                            outcomes.expectMessageClass(
                                            RouterMessage.SettledAll.class, TestNode.TIMEOUT)
                                    .all())
                    .hasSize(2)
                    .allMatch(settled -> settled.outcome() instanceof Outcome.Done);
            outcomes.expectTerminated(warmup, TestNode.TIMEOUT);
        } finally {
            kit.shutdownTestKit();
        }
    }
}
