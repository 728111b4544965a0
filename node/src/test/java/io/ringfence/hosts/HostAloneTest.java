package io.ringfence.hosts;

import static io.ringfence.TestMember.TIMEOUT;
import static io.ringfence.hosts.ReplicaHostTest.databases;
import static io.ringfence.hosts.ReplicaHostTest.settings;
import static io.ringfence.hosts.ReplicaHostTest.value;
import static java.lang.Thread.State.TIMED_WAITING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.setup.ActorSystemSetup;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Down;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.Group;
import io.ringfence.ReplicaSetup;
import io.ringfence.TestMember;
import io.ringfence.api.Outcome;
import io.ringfence.internal.replica.config.Roles;
import io.ringfence.machines.AtomicCounter;
import io.ringfence.machines.CounterCommand;
import io.ringfence.machines.CounterCommand.Add;
import io.ringfence.machines.CounterReply;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** A host that is alone in its JVM. */
@Isolated("sets system properties, and counts threads")
class HostAloneTest {
    /** An address at which nothing listens. */
    private static final String AWAY = "akka://ringfence@127.0.0.1:1";

    @TempDir Path root;

    private final Config own = settings();
    private final String seed = own.getStringList("akka.cluster.seed-nodes").get(0);

    private ReplicaSetup<CounterCommand, CounterReply> setup(String settings) {
        var group = Group.of("counter", AtomicCounter.machine()).withVoters("r1");
        Config over = ConfigFactory.parseString("ringfence.replica = r1\n" + settings);
        return ReplicaSetup.of(group, root).withOverrides(over.withFallback(own));
    }

    @Test
    void listsCanBeNumberedSystemProperties() throws Exception {
        assertServes(setup(""), Map.of("seed-nodes.0", seed, "roles.0", "shop"));
    }

    @Test
    @Tag("ci")
    void theSeedsOfAnApplicationsActorSystemCanBeNumberedSystemProperties() throws Exception {
        assertServes(
                setup("akka.cluster.seed-node-timeout = 100 ms")
                        .withSystem(s -> ActorSystem.create(Behaviors.empty(), "ringfence", s)),
                Map.of("seed-nodes.0", seed, "seed-nodes.1", AWAY, "roles.0", "shop"));
    }

    /** {@code -Dakka.cluster.seed-nodes.0=...} is how Akka takes lists on a command line. */
    private static void assertServes(
            ReplicaSetup<CounterCommand, CounterReply> setup, Map<String, String> properties)
            throws InterruptedException {
        properties.forEach((key, value) -> System.setProperty("akka.cluster." + key, value));
        ConfigFactory.invalidateCaches();
        try (var counter = setup.start()) {
            assertThat(value(counter.submit(new Add(1), TIMEOUT))).isEqualTo(1);
            assertThat(Cluster.get(counter.system()).selfMember().getRoles())
                    .contains("shop", Roles.ROLE);
        } finally {
            properties.keySet().forEach(key -> System.clearProperty("akka.cluster." + key));
            ConfigFactory.invalidateCaches();
        }
    }

    /**
     * On a busy machine the time to find a cluster may be over before the rest has started. If such
     * an actor system kept its connections, the server would soon have none left.
     */
    @Test
    @Tag("ci")
    void anActorSystemThatTerminatesDuringStartupIsReplacedAndLeaksNoConnections()
            throws Exception {
        String nobody =
                """
                akka.cluster.seed-nodes = ["%s"]
                akka.cluster.shutdown-after-unsuccessful-join-seed-nodes = 1 ms
                """;
        Set<Object> begun = Collections.newSetFromMap(new IdentityHashMap<>());
        try (TestMember waiting = new TestMember(ConfigFactory.load());
                var counter = setup(nobody.formatted(AWAY)).start()) {
            waiting.await(
                    () -> {
                        begun.add(counter.system());
                        assertThat(begun).hasSizeGreaterThan(5);
                    });
            waiting.await(() -> assertThat(threads()).isBetween(1L, 4L));
            assertThat(counter.submit(new Add(1), Duration.ofMillis(100)).toCompletableFuture())
                    .succeedsWithin(TIMEOUT)
                    .isInstanceOf(Outcome.Rejected.class);
        }
        assertThat(databases(root)).isEmpty();
        try (var counter = setup("").start()) {
            assertThat(value(counter.submit(new Add(1), TIMEOUT))).isEqualTo(1);
        }
    }

    /** Akka does not terminate an actor system whose creation is interrupted. */
    @Test
    @Tag("ci")
    void aHostThatIsClosedWhileItCreatesAnActorSystemTerminatesThatSystem() throws Exception {
        List<ActorSystem<?>> created = new CopyOnWriteArrayList<>();
        CompletableFuture<Void> creatingAgain = new CompletableFuture<>();
        CompletableFuture<Void> closing = new CompletableFuture<>();
        Function<ActorSystemSetup, ActorSystem<?>> systems =
                settings -> {
                    if (!created.isEmpty()) {
                        creatingAgain.complete(null);
                        closing.join();
                    }
                    created.add(ActorSystem.create(Behaviors.empty(), "ringfence", settings));
                    return created.get(created.size() - 1);
                };
        try (TestMember waiting = new TestMember(ConfigFactory.load());
                var counter = setup("").withSystem(systems).start()) {
            assertThat(value(counter.submit(new Add(1), TIMEOUT))).isEqualTo(1);
            Cluster cluster = Cluster.get(counter.system());
            cluster.manager().tell(new Down(cluster.selfMember().address()));
            Thread closer = new Thread(counter::close);
            try {
                assertThat(creatingAgain).succeedsWithin(TIMEOUT);
                closer.start();
                waiting.await(() -> assertThat(closer.getState()).isEqualTo(TIMED_WAITING));
            } finally {
                closing.complete(null);
            }
            closer.join();
        }
        assertThat(created)
                .hasSize(2)
                .allSatisfy(system -> assertThat(system.getWhenTerminated()).isCompleted());
    }

    @Test
    @Tag("ci")
    void aStartThatIsInterruptedWhileItCreatesAnActorSystemTerminatesThatSystem() {
        Interrupting.ONLY.starter = Thread.currentThread();
        String extension = "akka.actor.typed.extensions = [\"%s\"]";
        var setup = setup(extension.formatted(Interrupting.class.getName()));

        assertThatThrownBy(setup::start).isInstanceOf(InterruptedException.class);

        assertThat(Interrupting.ONLY.created.getWhenTerminated()).succeedsWithin(TIMEOUT);
        assertThat(databases(root)).isEmpty();
    }

    /** Interrupts a thread during the creation of an actor system, and then waits, as Akka does. */
    public static final class Interrupting extends ExtensionId<Extension> {
        private static final Interrupting ONLY = new Interrupting();

        private volatile Thread starter;
        private volatile ActorSystem<?> created;

        /** Called by Akka. */
        public static Interrupting getInstance() {
            return ONLY;
        }

        @Override
        public Extension createExtension(ActorSystem<?> system) {
            created = system;
            starter.interrupt();
            TestProbe.create(system).expectNoMessage(Duration.ofMillis(10));
            return new Extension() {};
        }
    }

    /** Counts the chunk store's threads, of which each actor system has two. */
    private static long threads() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().startsWith("ringfence-chunks"))
                .count();
    }
}
