package io.ringfence;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.persistence.Database;
import io.ringfence.persistence.Journal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code docs/use/existing-cluster.md} names exactly what {@code withSystem} changes. */
class ActorSystemPageTest {
    private static final Path PAGE = Path.of("../docs/use/existing-cluster.md");
    private static final String NO_HOOKS = "akka.jvm-shutdown-hooks = off";
    private static final String SCHEDULER = "akka.scheduler.implementation";
    private static final Config LIBRARIES = ConfigFactory.load();
    private static final Database UNUSED =
            new Database("jdbc:postgresql://127.0.0.1:1/unused", "", "");

    private static ReplicaSetup<String, Long> setup(String settings) {
        return ReplicaSetup.of(Group.of("counter", new Counter()).withVoters("r1"), Path.of("r1"))
                .withOverrides(ConfigFactory.parseString("ringfence.replica = r1\n" + settings));
    }

    /** The configuration that the application's function receives. */
    private static Config received(String settings) {
        var own = setup(settings).withSystem(s -> ActorSystem.create(Behaviors.empty(), "shop", s));
        return Journal.configure(ReplicaHost.settings(own), UNUSED);
    }

    /** The settings outside Ringfence's own sections that differ from the libraries' defaults. */
    private static Map<String, String> changes(Config config) {
        Map<String, String> changes = values(config);
        values(LIBRARIES)
                .forEach(
                        (path, value) -> {
                            changes.putIfAbsent(path, "removed");
                            changes.remove(path, value);
                        });
        // These are references to akka.cluster.singleton, which is compared.
        changes.keySet().removeIf(path -> path.contains("sharding.coordinator-singleton."));
        return changes;
    }

    private static Map<String, String> values(Config config) {
        Map<String, String> values = new TreeMap<>();
        config.withoutPath("ringfence")
                .withoutPath("akka-persistence-jdbc.shared-databases.ringfence")
                .entrySet()
                .forEach(each -> values.put(each.getKey(), text(each.getValue().unwrapped())));
        return values;
    }

    /** Makes {@code 1s} equal to {@code 1 s}. */
    private static String text(Object value) {
        return value.toString().replaceFirst("^(\\d+) ", "$1");
    }

    /** The indented block of the page. */
    private static Config ofEveryNode() throws IOException {
        return ConfigFactory.parseString(
                Files.readAllLines(PAGE).stream()
                        .filter(line -> line.startsWith("    akka."))
                        .collect(joining("\n")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"default", "fast"})
    void aSharedActorSystemGetsTheSectionsThatThePageNames(String profile) throws IOException {
        Config listed = ofEveryNode().withFallback(ConfigFactory.parseString(NO_HOOKS));
        for (String section :
                List.of("profiles." + profile, "actor-systems.shared", "akka-defaults")) {
            listed = listed.withFallback(LIBRARIES.getConfig("ringfence." + section));
        }
        assertThat(changes(received("ringfence.profile = " + profile)))
                .containsExactlyInAnyOrderEntriesOf(changes(listed.withFallback(LIBRARIES)));
    }

    @Test
    void theListForAGuestIsTrue() throws IOException {
        assertThat(changes(received("ringfence { actor-system = guest, profile = fast }")))
                .containsExactlyInAnyOrderEntriesOf(values(ofEveryNode()));
    }

    @Test
    void theSchedulerOfTheApplicationStays() {
        assertThat(received("").getString(SCHEDULER)).isEqualTo(LIBRARIES.getString(SCHEDULER));
    }

    @Test
    void theDefaultDispatcherOfTheApplicationStays() {
        assertThat(changes(received("")).keySet())
                .noneMatch(path -> path.startsWith("akka.actor.default-dispatcher."));
    }
}
