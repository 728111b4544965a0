package io.ringfence.internal.node.validation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import io.ringfence.RingfenceConfig;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ConfigValidatorTest {
    private static final String SBR =
            "akka.cluster.downing-provider-class = akka.cluster.sbr.SplitBrainResolverProvider,"
                    + " akka.cluster.split-brain-resolver.stable-after = 1 s";

    private static Config with(String settings) {
        return RingfenceConfig.load(
                ConfigFactory.parseString("ringfence.replica = r1," + settings));
    }

    @ParameterizedTest
    @ValueSource(strings = {"default", "fast"})
    void noProfileIsDangerous(String profile) {
        Config config =
                with(
                        "ringfence.profile = "
                                + profile
                                + ", ringfence.journals.g.r1 = ${ringfence.journal}");
        assertThat(ConfigValidator.in(config)).isEmpty();
        RingfenceConfig.check(config);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "akka.actor.provider = local | akka.actor.provider is 'local'",
                "akka.cluster.run-coordinated-shutdown-when-down = off | neither stop nor rejoin",
                "ringfence.activation = manually | must be automatic or manual",
                "ringfence.journal.replay-filter.mode = repair-by-discard-old | must be 'fail'",
                "ringfence.journals.g.r1.replay-filter.mode = warn | ringfence.journals.g.r1",
                "ringfence.leader.heartbeat = 10 ms | shorter than ringfence.tick, 50 ms",
                "ringfence.read-lease = 499 ms | has to be 0, or from 500 ms to 60000 ms",
                "ringfence.read-lease = 61 s | ringfence.read-lease is 61000 ms",
                "ringfence.leader.batch-size = 3 MiB | ringfence.leader.batch-size (3145728 bytes)",
                "ringfence.reply-size = 3 MiB | ringfence.reply-size (3145728 bytes)",
                "ringfence.chunk-store.chunk-bytes = 2 MiB | chunk-bytes is 2097152, but must be",
                "akka.actor.provider = cluster,"
                        + " akka.remote.artery.advanced.maximum-frame-size = 64 KiB, ringfence {"
                        + " actor-system = guest, reply-size = 0, leader { batch-size = 0,"
                        + " command-size = 0 } } | chunk-bytes (32768 bytes) plus 65536 bytes",
                "ringfence.chunk-store.connections = 0 | connections is 0, but must be from 1",
                "ringfence.chunk-store.connection-timeout = 9 ms | timeout in ms is 9, but must",
                "ringfence.chunk-store.piece-chunks = many | piece-chunks has type STRING",
                "ringfence.chunk-store.provider = nowhere.Chunks | is not a chunk store provider"
            })
    void aDangerousSettingIsReportedWithTheReason(String settings, String named) {
        assertThat(ConfigValidator.in(with(settings)))
                .hasSize(1)
                .first()
                .asString()
                .contains(named);
    }

    @Test
    void aDurationMustBePositive() {
        assertThatThrownBy(() -> RingfenceConfig.check(with("ringfence.outbox.slow-call = 0 s")))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("ringfence.outbox.slow-call is 0 ms, but must be at least 1 ms");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"snapshots.skip", "heap.full", "heap.budget", "leader.window", "check-keys"})
    void anUnreadableValueFailsTheCheck(String setting) {
        assertThatThrownBy(() -> RingfenceConfig.check(with("ringfence." + setting + " = much")))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(setting.substring(setting.indexOf('.') + 1));
    }

    /** A failover does not wait for the removal of the lost leader's node. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "akka.cluster.downing-provider-class = \"\"",
                SBR,
                SBR + ", akka.cluster.split-brain-resolver.down-all-when-unstable = on",
                SBR + ", akka.cluster.down-removal-margin = off"
            })
    void anyDowningSettingsAreAccepted(String settings) {
        assertThat(ConfigValidator.in(with(settings))).isEmpty();
    }

    @Test
    void aMissingRoleIsReportedWithAllOtherProblems() {
        Config config =
                ConfigFactory.parseString("akka.cluster.roles = [], akka.actor.provider = local")
                        .withFallback(with(""));
        assertThatThrownBy(() -> RingfenceConfig.check(config))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("akka.cluster.roles lacks 'ringfence'")
                .hasMessageContaining("akka.actor.provider is 'local'");
    }

    @ParameterizedTest
    @CsvSource({
        "ringfence.coordination.lease, would down all members",
        "akka.coordination.lease, ''"
    })
    void aResolverThatWouldWaitForItselfIsRejected(String lease, String reason) {
        Config config =
                with(
                        SBR
                                + ", akka.cluster.down-removal-margin = 1 ms,"
                                + " akka.cluster.split-brain-resolver { down-all-when-unstable = 30"
                                + " s, active-strategy = lease-majority,"
                                + " lease-majority.lease-implementation = \""
                                + lease
                                + "\" }");
        assertThat(String.join("; ", ConfigValidator.in(config))).contains(reason);
        assertThat(ConfigValidator.in(config)).hasSize(reason.isEmpty() ? 0 : 1);
    }
}
