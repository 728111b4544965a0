package io.ringfence.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValue;
import io.ringfence.RingfenceConfig;
import io.ringfence.internal.replica.config.Roles;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The settings that a guest replica changes in the application's actor system. */
class GuestSettingsTest {
    /** Nodes find replicas by their roles. The join check rejects incompatible nodes. */
    static final String[] ADDED = {
        "akka.cluster.configuration-compatibility-check.checkers.ringfence",
        "akka.remote.artery.advanced.compression.actor-refs.max",
        "akka.cluster.roles"
    };

    private static final String APPLICATION =
            """
            akka {
              actor.provider = cluster
              cluster.roles = [web]
              cluster.downing-provider-class = akka.cluster.sbr.SplitBrainResolverProvider
              remote.artery.canonical { hostname = 127.0.0.1, port = 2551 }
            }
            """;

    private static Map<String, ConfigValue> akka(Config config) {
        Map<String, ConfigValue> settings = new TreeMap<>();
        config.withOnlyPath("akka")
                .entrySet()
                .forEach(setting -> settings.put(setting.getKey(), setting.getValue()));
        return settings;
    }

    /** The new values, by their paths. */
    static Map<String, Object> differences(Config before, Config after) {
        Map<String, ConfigValue> without = akka(before);
        Map<String, ConfigValue> with = akka(after);
        Map<String, Object> changed = new TreeMap<>();
        with.forEach(
                (path, value) -> {
                    if (!value.equals(without.get(path))) changed.put(path, value.unwrapped());
                });
        without.keySet().stream()
                .filter(path -> !with.containsKey(path))
                .forEach(path -> changed.put(path, "gone"));
        return changed;
    }

    @Test
    void onlyRolesTheJoinCheckAndCompressionAreSet() {
        Config application = ConfigFactory.parseString(APPLICATION);
        Config before = ConfigFactory.load(application);
        Config after =
                RingfenceConfig.load(
                        ConfigFactory.parseString(
                                        "ringfence { replica = r1, actor-system = guest }")
                                .withFallback(application));
        assertThat(differences(before, after).keySet()).containsExactlyInAnyOrder(ADDED);
        assertThat(after.getStringList("akka.cluster.roles"))
                .startsWith("web")
                .allMatch(role -> role.equals("web") || role.startsWith(Roles.ROLE));
    }
}
