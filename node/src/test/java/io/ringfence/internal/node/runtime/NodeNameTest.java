package io.ringfence.internal.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.values.Roster;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** {@code SpringExampleIT} has the names that resolve late, or to an earlier address. */
class NodeNameTest {
    private static final Config SETTINGS = ConfigFactory.defaultReference();
    private static final String HOST = "akka.remote.artery.canonical.hostname";
    private static final String BIND = "akka.remote.artery.bind.hostname";

    private static NodePlace given(String own, String... seeds) {
        return new NodePlace(
                List.of("g"),
                Roster.of("g", "r1"),
                ReplicaId.of("r1"),
                own,
                Stream.of(seeds).map(HostPort::parse).toList());
    }

    private static NodePlace named(String own, String... seeds) {
        return new NodeName(given(own, seeds), true).place(SETTINGS);
    }

    @Test
    void aNodeTakesTheNameThatItHasInTheSeeds() {
        assertThat(named("127.0.0.1:2", "localhost:1", "localhost:2").own())
                .isEqualTo("localhost:2");
        assertThat(named("localhost:2", "127.0.0.2:2", "127.0.0.1:2").own())
                .isEqualTo("127.0.0.1:2");
    }

    @Test
    void aNodeThatIsNoSeedOrIsListedAsItIsKeepsItsName() {
        assertThat(named("127.0.0.1:2", "localhost:1", "127.0.0.2:2").own())
                .isEqualTo("127.0.0.1:2");
        assertThat(named("127.0.0.1:2", "localhost:2", "127.0.0.1:2").own())
                .isEqualTo("127.0.0.1:2");
    }

    @Test
    void itListensWhereItWasToldTo() {
        NodeName name = new NodeName(given("127.0.0.1:2", "localhost:2"), true);
        NodePlace place = name.place(SETTINGS);
        Config bound = SETTINGS.withValue(BIND, ConfigValueFactory.fromAnyRef("127.0.0.3"));

        assertThat(name.settingsAt(place, SETTINGS).getString(HOST)).isEqualTo("localhost");
        assertThat(name.settingsAt(place, SETTINGS).getString(BIND)).isEqualTo("127.0.0.1");
        assertThat(name.settingsAt(place, bound).getString(BIND)).isEqualTo("127.0.0.3");
        assertThat(name.hasResolvedSince(place)).isFalse();
    }

    @Test
    void aReaderIsNotItsOwnSeedUnderAnyName() {
        Config reader = SETTINGS.withValue("ringfence.reader", ConfigValueFactory.fromAnyRef(true));
        NodeName name = new NodeName(given("127.0.0.1:2", "localhost:2", "localhost:1"), true);

        assertThat(name.place(reader)).isEqualTo(given("localhost:2", "localhost:1"));
    }

    @Test
    void anActorSystemOfTheApplicationKeepsItsAddress() {
        NodePlace given = given("127.0.0.1:2", "localhost:2");
        NodeName name = new NodeName(given, false);

        assertThat(name.place(SETTINGS)).isEqualTo(given);
        assertThat(name.hasResolvedSince(given)).isFalse();
    }
}
