package io.ringfence.hosts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import io.ringfence.Counter;
import io.ringfence.Group;
import io.ringfence.ReplicaSetup;
import io.ringfence.RingfenceConfig;
import io.ringfence.api.VotersDowning;
import io.ringfence.internal.node.membership.DowningActor;
import io.ringfence.internal.replica.config.Settings;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The layers of the configuration. */
class RingfenceConfigTest {
    private static Config load(String overrides) {
        return RingfenceConfig.load(
                ConfigFactory.parseString("ringfence.replica = r1\n" + overrides));
    }

    @Test
    void theOverridesOfASetupKeepItsEarlierSettings() {
        Config overrides =
                ReplicaSetup.of(Group.of("g", new Counter(false)), Path.of("data"))
                        .withNode("r1", "127.0.0.1:25520")
                        .withOverrides(ConfigFactory.parseString("ringfence.replica = r2"))
                        .overrides();
        assertThat(overrides.getString("ringfence.replica")).isEqualTo("r2");
        assertThat(overrides.getInt("akka.remote.artery.canonical.port")).isEqualTo(25520);
    }

    @Test
    void theDefaultProfileOutlastsAPauseOfTwoSeconds() {
        Config config = load("");
        Settings settings = Settings.of(config);
        assertThat(settings.leader().electionTimeoutMillis()).isGreaterThan(2_000);
        assertThat(settings.leader().checkQuorumMillis()).isGreaterThan(2_000);
        String pause = "akka.cluster.failure-detector.acceptable-heartbeat-pause";
        assertThat(config.getDuration(pause)).isGreaterThan(Duration.ofSeconds(2));
    }

    @ParameterizedTest
    @ValueSource(strings = {"default", "fast"})
    void everyProfileIsComplete(String profile) {
        Config config = load("ringfence.profile = " + profile);
        Settings settings = Settings.of(config);
        assertThat(settings.replica().name()).isEqualTo("r1");
        assertThat(config.getString("akka.actor.provider")).isEqualTo("cluster");
        assertThat(config.getBoolean("akka.actor.allow-java-serialization")).isFalse();
        assertThat(config.getString("akka.cluster.downing-provider-class"))
                .isEqualTo(VotersDowning.class.getName());
        assertThat(config.getString("akka.cluster.failure-detector.implementation-class"))
                .isEqualTo("io.ringfence.internal.node.membership.ProbeFailureDetector");
        Config downing = config.getConfig("ringfence.downing");
        assertThat(downing.getString("actor")).isEqualTo(DowningActor.class.getName());
        assertThat(downing.getDuration("report-ttl"))
                .isGreaterThan(downing.getDuration("interval"));
        assertThat(downing.getDuration("pause-threshold"))
                .isGreaterThan(downing.getDuration("interval"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"default", "fast"})
    void aBatchAndAReplyFitIntoAFrame(String profile) {
        Config config = load("ringfence.profile = " + profile);
        Settings settings = Settings.of(config);
        long frame = config.getBytes("akka.remote.artery.advanced.maximum-frame-size");
        assertThat(2L * settings.leader().batchBytesMax()).isLessThanOrEqualTo(frame);
        assertThat(settings.sizes().replyBytes() + 65_536L).isLessThanOrEqualTo(frame);
    }

    /** A guest's application decides when to give up. A standalone node may bootstrap instead. */
    @Test
    void aNodeInAnApplicationsClusterWaitsForIt() {
        String patience = "akka.cluster.shutdown-after-unsuccessful-join-seed-nodes";
        assertThat(load("").getString(patience)).isEqualTo("off");
        assertThat(load("ringfence.actor-system = alone").getString(patience)).isEqualTo("15 s");
    }

    @Test
    void theApplicationsSettingsOverrideTheProfile() {
        Settings settings =
                Settings.of(load("ringfence { profile = fast, leader.heartbeat = 40 ms }"));
        assertThat(settings.leader().heartbeatMillis()).isEqualTo(40);
    }

    @Test
    void theRolesOfTheApplicationStay() {
        assertThat(load("akka.cluster.roles = [web]").getStringList("akka.cluster.roles"))
                .containsExactly(
                        "web",
                        "ringfence",
                        "ringfence-replica-r1",
                        "ringfence-ends-sessions",
                        "ringfence-transacts",
                        "ringfence-moves-leaders",
                        "ringfence-identifies");
    }

    @Test
    void anUnknownProfileIsNamed() {
        assertThatThrownBy(() -> load("ringfence.profile = slow"))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("slow");
    }

    @Test
    void aReplicaMustBeNamed() {
        assertThatThrownBy(() -> RingfenceConfig.load(ConfigFactory.empty()))
                .hasMessageContaining("ringfence.replica");
    }
}
