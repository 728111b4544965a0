package io.ringfence.hosts;

import static io.ringfence.TestMember.done;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.Group;
import io.ringfence.ReplicaHost;
import io.ringfence.ReplicaSetup;
import io.ringfence.TestMember;
import io.ringfence.TestPorts;
import io.ringfence.TestSettings;
import io.ringfence.api.Outcome;
import io.ringfence.machines.AtomicCounter;
import io.ringfence.machines.CounterCommand;
import io.ringfence.machines.CounterCommand.Add;
import io.ringfence.machines.CounterReply;
import io.ringfence.machines.CounterReply.Value;
import io.ringfence.machines.Registry;
import io.ringfence.machines.RegistryCommand;
import io.ringfence.machines.RegistryReply;
import io.ringfence.persistence.StartupException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A replica in the cluster of an application that controls discovery and bootstrap. */
@Tag("ci")
@Order(1)
class GuestReplicaTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** An address at which nothing listens. */
    private static final String AWAY = "akka://shop@127.0.0.1:1";

    @TempDir Path root;

    private final int port = TestPorts.free();

    private String own() {
        return "akka://shop@127.0.0.1:" + port;
    }

    private Config address() {
        return ConfigFactory.parseString(
                        """
                        ringfence.replica = r1
                        akka.remote.artery.canonical { hostname = 127.0.0.1, port = %d }
                        """
                                .formatted(port))
                .withFallback(TestSettings.QUICK_CLUSTER);
    }

    private ReplicaHost<CounterCommand, CounterReply> start(String settings) throws Exception {
        return ReplicaSetup.of(
                        Group.of("counter", AtomicCounter.machine()).withVoters("r1"),
                        root.resolve("r1"))
                .withOverrides(ConfigFactory.parseString(settings).withFallback(address()))
                .withSystem(setup -> ActorSystem.create(Behaviors.empty(), "shop", setup))
                .start();
    }

    private static void assertServes(ReplicaHost<CounterCommand, CounterReply> counter) {
        Outcome<CounterReply> outcome =
                counter.submit(new Add(1), TIMEOUT).toCompletableFuture().join();
        assertThat(outcome.map(reply -> ((Value) reply).value()).orElseThrow()).isEqualTo(1);
    }

    /** The application's singletons would run in each cluster. */
    @ParameterizedTest
    @ValueSource(strings = {"shared", "guest"})
    void onlyTheFirstSeedBootstrapsACluster(String system) throws Exception {
        Set<ActorSystem<?>> begun = Collections.newSetFromMap(new IdentityHashMap<>());
        String second =
                """
                ringfence.actor-system = %s
                akka.actor.provider = cluster
                akka.cluster {
                  seed-nodes = ["%s", "%s"]
                  shutdown-after-unsuccessful-join-seed-nodes = 300 ms
                }
                """;
        try (TestMember waiting = new TestMember(ConfigFactory.load());
                var counter = start(second.formatted(system, AWAY, own()))) {
            waiting.await(
                    () -> {
                        begun.add(counter.system());
                        assertThat(begun).hasSizeGreaterThan(2);
                    });
        }
        // In Akka only the first seed of a node's list bootstraps a cluster.
        assertThat(begun)
                .extracting(
                        each -> each.settings().config().getStringList("akka.cluster.seed-nodes"))
                .containsOnly(List.of(AWAY, own()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"shared", "guest"})
    void itsClusterCanBeFoundByClusterBootstrap(String system) throws Exception {
        int http = TestPorts.free();
        String bootstrap =
                """
                ringfence.actor-system = %s
                akka {
                  actor.provider = cluster
                  extensions = ["akka.management.cluster.bootstrap.ClusterBootstrap"]
                  discovery {
                    method = config
                    config.services.shop.endpoints = [{ host = 127.0.0.1, port = %d }]
                  }
                  management {
                    http { hostname = 127.0.0.1, port = %d }
                    cluster.bootstrap.contact-point.probe-interval = 100 ms
                    cluster.bootstrap.contact-point-discovery {
                      service-name = shop
                      required-contact-point-nr = 1
                      stable-margin = 100 ms
                      interval = 100 ms
                    }
                  }
                }
                """;
        try (var counter = start(bootstrap.formatted(system, http, http))) {
            assertServes(counter);
        }
    }

    @Test
    void itsActorSystemKeepsTheApplicationsSettings() throws Exception {
        String cluster =
                """
                akka.actor.provider = cluster
                akka.cluster.seed-nodes = ["%s"]
                # Otherwise each typed actor system adds its loggers.
                akka.use-slf4j = off
                """
                        .formatted(own());
        try (var counter = start("ringfence.actor-system = guest\n" + cluster)) {
            assertServes(counter);
            Config application =
                    ConfigFactory.parseString(cluster)
                            .withFallback(address())
                            .withoutPath("ringfence");
            assertThat(
                            GuestSettingsTest.differences(
                                    ConfigFactory.load(application),
                                    counter.system().settings().config()))
                    .containsOnlyKeys(GuestSettingsTest.ADDED);
        }
    }

    /** Artery would drop such a message whenever another replica requests it. */
    @Test
    void itDoesNotStartWithDataThatExceedsTheFrameSize() throws Exception {
        String guest =
                "ringfence.actor-system = guest, akka.actor.provider = cluster,"
                        + " akka.cluster.seed-nodes = [\""
                        + own()
                        + "\"]";
        String larger = ", akka.remote.artery.advanced.maximum-frame-size = ";
        try (var registry = registry(guest + larger + "2 MiB")) {
            var put = new RegistryCommand.Put("k", new byte[200 * 1024]);
            done(registry.submit(put, TIMEOUT));
        }
        assertThatThrownBy(() -> registry(guest))
                .isInstanceOf(StartupException.class)
                .hasMessageContaining(
                        "maximum-frame-size is 262144 bytes, and r1 of group registry has entries");
        try (var registry = registry(guest + larger + "320 KiB")) {
            done(registry.query(new RegistryCommand.Get("k"), TIMEOUT));
        }
    }

    private ReplicaHost<RegistryCommand, RegistryReply> registry(String settings) throws Exception {
        return ReplicaSetup.of(
                        Group.of("registry", Registry.machine()).withVoters("r1"),
                        root.resolve("r1"))
                .withOverrides(ConfigFactory.parseString(settings).withFallback(address()))
                .withSystem(setup -> ActorSystem.create(Behaviors.empty(), "shop", setup))
                .start();
    }
}
