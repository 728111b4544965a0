package io.ringfence.internal.membership;

import static org.assertj.core.api.Assertions.assertThat;

import akka.cluster.ConfigValidation;
import akka.cluster.Invalid;
import akka.cluster.JoinConfigCompatCheckCluster;
import akka.cluster.Valid$;
import akka.cluster.typed.internal.receptionist.ClusterReceptionistConfigCompatChecker;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.RingfenceConfig;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import scala.jdk.javaapi.CollectionConverters;

class JoinConfigCheckerTest {
    private static final Config OURS =
            ConfigFactory.parseString("ringfence.replica = r1").withFallback(ConfigFactory.load());

    private final JoinConfigChecker check = new JoinConfigChecker();

    private static Config with(String settings) {
        return ConfigFactory.parseString(settings).withFallback(OURS);
    }

    @Test
    void equalSettingsAreAccepted() {
        assertThat(check.check(OURS, OURS)).isSameAs(Valid$.MODULE$);
        Config numbers = with("ringfence.snapshots.every-entries = \"10000\"");
        assertThat(check.check(numbers, OURS)).isSameAs(Valid$.MODULE$);
    }

    @Test
    void aDifferenceIsReportedWithBothValues() {
        ConfigValidation found =
                check.check(
                        with("ringfence { profile = fast, snapshots.tail-size = 5 MiB }"), OURS);
        assertThat(found).isInstanceOf(Invalid.class);
        assertThat(CollectionConverters.asJava(((Invalid) found).errorMessages()))
                .containsExactly(
                        "ringfence.profile is 'fast' there and 'default' here, but must be the same"
                                + " on every node",
                        "ringfence.snapshots.tail-size is '5 MiB' there and '4 MiB' here, but must"
                                + " be the same on every node");
    }

    @Test
    @DisplayName("§13.14 a node with a different read lease is rejected")
    void aDifferentReadLeaseIsRejected() {
        assertThat(check.check(with("ringfence.read-lease = 1 s"), OURS))
                .isInstanceOf(Invalid.class);
    }

    @Test
    void aNodeWithoutAReplicaIsAccepted() {
        Config service = ConfigFactory.parseString("akka.actor.provider = cluster");
        assertThat(check.check(service, OURS)).isSameAs(Valid$.MODULE$);
        Config other = with("ringfence { replica = \"\", profile = fast }");
        assertThat(check.check(other, OURS)).isSameAs(Valid$.MODULE$);
        assertThat(check.check(OURS, other)).isSameAs(Valid$.MODULE$);
    }

    @Test
    void noSettingThatIsComparedIsHiddenFromTheCheck() {
        String settings = "ringfence { replica = r1, actor-system = alone }";
        Config alone = RingfenceConfig.load(ConfigFactory.parseString(settings));
        List<String> hidden =
                alone.getStringList(
                        "akka.cluster.configuration-compatibility-check"
                                + ".sensitive-config-paths.ringfence");
        List<String> compared =
                Stream.of(
                                check,
                                new JoinConfigCompatCheckCluster(),
                                new ClusterReceptionistConfigCompatChecker())
                        .flatMap(one -> CollectionConverters.asJava(one.requiredKeys()).stream())
                        .toList();
        assertThat(hidden).isNotEmpty();
        assertThat(compared).noneMatch(key -> hidden.stream().anyMatch(key::startsWith));
    }

    @Test
    void everySettingThatIsComparedExists() {
        assertThat(CollectionConverters.asJava(check.requiredKeys()))
                .isNotEmpty()
                .allMatch(OURS::hasPath);
    }
}
