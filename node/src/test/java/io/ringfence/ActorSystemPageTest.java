package io.ringfence;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.persistence.Database;
import io.ringfence.persistence.Journal;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** {@code docs/use/actor-system.md} lists exactly the settings that {@code withSystem} changes. */
class ActorSystemPageTest {
    private static final String PAGE = "actor-system.md";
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
        // These are references to akka.cluster.singleton, which the page lists.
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

    private static Config ofEveryNode() throws IOException {
        return ConfigFactory.parseString(blocks("Settings of every node").get(0));
    }

    private static Config ofShared(int block) throws IOException {
        return ConfigFactory.parseString(blocks("Settings of a shared actor system").get(block));
    }

    private static List<String> blocks(String heading) throws IOException {
        return DocumentedRelease.blocks(PAGE, heading, "hocon");
    }

    @Test
    void theListForASharedActorSystemIsTrue() throws IOException {
        assertThat(changes(received("")))
                .containsExactlyInAnyOrderEntriesOf(
                        values(ofShared(0).withFallback(ofEveryNode())));
    }

    @Test
    void theListForTheProfileFastIsTrue() throws IOException {
        Config listed = ofShared(1).withFallback(ofShared(0)).withFallback(ofEveryNode());
        assertThat(changes(received("ringfence.profile = fast")))
                .containsExactlyInAnyOrderEntriesOf(values(listed));
    }

    @Test
    void theListForAGuestIsTrue() throws IOException {
        assertThat(changes(received("ringfence { actor-system = guest, profile = fast }")))
                .containsExactlyInAnyOrderEntriesOf(values(ofEveryNode()));
    }

    @Test
    void onlyAnActorSystemWithoutTheApplicationGetsAnotherScheduler() {
        assertThat(received("").getString(SCHEDULER)).isEqualTo(LIBRARIES.getString(SCHEDULER));
        assertThat(ReplicaHost.settings(setup("")).getString(SCHEDULER))
                .endsWith("SleepingScheduler");
    }
}
