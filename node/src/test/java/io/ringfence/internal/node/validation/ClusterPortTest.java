package io.ringfence.internal.node.validation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.RingfenceConfig;
import io.ringfence.persistence.StartupException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which settings may open the port between nodes. No test opens one. */
class ClusterPortTest {
    private static final String HOST = "akka.remote.artery.canonical.hostname";
    private static final String NETWORK = HOST + " = 192.0.2.1\n";

    private static Config load(String settings) {
        return RingfenceConfig.load(
                ConfigFactory.parseString(settings + "\nringfence.replica = r1"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "ringfence.actor-system = alone",
                "ringfence.actor-system = alone, akka.remote.artery.transport = tcp",
                "akka.remote.artery.bind.hostname = 127.0.0.1",
                "akka.remote.artery { canonical.hostname = 127.0.0.1, bind.hostname = 0.0.0.0 }",
                """
                ringfence.actor-system = alone
                akka.remote.artery.transport = tls-tcp
                akka.remote.artery.ssl.config-ssl-engine.require-mutual-authentication = off
                """
            })
    void aNetworkAddressWithoutMutualTlsIsRefused(String settings) {
        assertThatThrownBy(() -> ClusterPort.check(load(NETWORK + settings)))
                .isInstanceOf(StartupException.class)
                .hasMessageContainingAll("ringfence.secrets-dir", "ringfence.trusted-network");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                HOST + " = localhost",
                "ringfence.trusted-network = on",
                "ringfence.actor-system = guest",
                "ringfence.actor-system = shared, akka.remote.artery.transport = tcp",
                "ringfence.actor-system = alone, akka.remote.artery.transport = tls-tcp"
            })
    void theseSettingsAreAccepted(String settings) {
        assertThatCode(() -> ClusterPort.check(load(NETWORK + settings)))
                .doesNotThrowAnyException();
    }

    @Test
    void aGuestKeepsItsTransport() {
        Config guest = load("ringfence { actor-system = guest, secrets-dir = secrets }");

        assertThat(guest.getString("akka.remote.artery.transport")).isEqualTo("tcp");
    }

    @Test
    void missingSecretsAreNamed() {
        assertThatThrownBy(() -> ClusterPort.check(load("ringfence.secrets-dir = nowhere")))
                .hasMessageContaining("nowhere/tls.key");
    }

    @Test
    void aNodeWithoutAHostNameIsOnLoopbackIfItsSeedsAre() {
        String seeds = "akka.cluster.seed-nodes = [\"akka://ringfence@%s:25520\"]";

        assertThat(load(seeds.formatted("127.0.0.1")).getString(HOST)).isEqualTo("127.0.0.1");
        assertThat(load(seeds.formatted("192.0.2.1")).getString(HOST))
                .isEqualTo("<getHostAddress>");
    }
}
