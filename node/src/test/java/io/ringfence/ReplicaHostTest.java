package io.ringfence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.Done;
import akka.actor.ActorRef;
import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Down;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import io.ringfence.api.Consistency;
import io.ringfence.api.Outcome;
import io.ringfence.api.RingfenceClient;
import io.ringfence.internal.membership.GroupNodes;
import io.ringfence.internal.message.GroupActorMessage;
import io.ringfence.machines.AtomicCounter;
import io.ringfence.machines.CounterCommand;
import io.ringfence.machines.CounterCommand.Add;
import io.ringfence.machines.CounterCommand.Get;
import io.ringfence.machines.CounterReply;
import io.ringfence.machines.CounterReply.Value;
import io.ringfence.machines.EphemeralCommand.PutEphemeral;
import io.ringfence.machines.LeaseCommand.Acquire;
import io.ringfence.machines.LeaseReply.Granted;
import io.ringfence.machines.RegistryCommand;
import io.ringfence.machines.RegistryReply;
import io.ringfence.machines.Suite;
import io.ringfence.machines.SuiteCommand;
import io.ringfence.machines.SuiteReply;
import io.ringfence.persistence.DataDirectory;
import io.ringfence.persistence.Database;
import io.ringfence.persistence.EmbeddedPostgres;
import io.ringfence.persistence.StartupException;
import io.ringfence.protocol.Invariants;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.ServingState;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A group of one replica, which can recover only from its own disk. */
class ReplicaHostTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir Path root;

    @Test
    void itRecoversWhenItIsDownedAndWhenItsDatabaseDies() throws Exception {
        Config settings = settings();
        try (var counter = start("r1", settings)) {
            assertThat(value(counter.submit(new Add(3), TIMEOUT))).isEqualTo(3);
            assertThatThrownBy(() -> start("r1", settings))
                    .isInstanceOf(StartupException.class)
                    .hasMessageContaining("r1");

            ActorSystem<?> first = counter.system();
            Cluster cluster = Cluster.get(first);
            cluster.manager().tell(new Down(cluster.selfMember().address()));
            awaitEnd(first);
            assertThat(value(counter.submit(new Add(1), TIMEOUT))).isEqualTo(4);

            killDatabase();
            assertThat(value(counter.submit(new Add(1), TIMEOUT))).isEqualTo(5);
        }
        assertThat(databases()).isZero();
        try (var counter = start("r1", settings)) {
            assertThat(value(counter.query(new Get(), TIMEOUT))).isEqualTo(5);
        }
    }

    @Test
    void itReportsItsStatusWhileItStartsAndRejectsRequestsOnceItIsClosed() throws Exception {
        Config hasty = ConfigFactory.parseString("ringfence.status-timeout = 1 ms");
        var counter = start("r1", hasty.withFallback(settings()));
        try (counter) {
            assertThat(counter.group().thenCompose(GroupHandle::status)).succeedsWithin(TIMEOUT);
        }
        assertThat(counter.submit(new Add(1), Duration.ofHours(1)))
                .succeedsWithin(TIMEOUT)
                .isEqualTo(new Outcome.Rejected<>(new Rejection.NotServing("the host is closed")));
        assertThat(counter.group()).failsWithin(TIMEOUT);
    }

    @Test
    void keysOfTheBuiltInMachineExpireInAnIdleGroup() throws Exception {
        var group = Group.of("registry", Suite.machine()).withVoters("r1");
        Config r1 = ConfigFactory.parseString("ringfence.replica = r1").withFallback(settings());
        try (var host = ReplicaHost.start(group, root, r1)) {
            // On a slow machine the lease may expire before its key is written.
            SuiteReply put;
            do {
                Granted lease = (Granted) reply(host.submit(new Acquire("l", "a", 1_000), TIMEOUT));
                var key = new RegistryCommand.Put("k", new byte[0]);
                put = reply(host.submit(new PutEphemeral(key, "l", lease.token()), TIMEOUT));
            } while (!(put instanceof RegistryReply.Stored));
            var get = new RegistryCommand.Get("k");
            TestProbe.create(host.system())
                    .awaitAssert(
                            TIMEOUT,
                            () ->
                                    assertThat(reply(local(host, get)))
                                            .isInstanceOf(RegistryReply.NotFound.class));
        }
    }

    private static CompletionStage<Outcome<SuiteReply>> local(
            ReplicaHost<SuiteCommand, SuiteReply> host, SuiteCommand query) {
        return host.group().thenCompose(here -> here.query(query, Consistency.LOCAL, TIMEOUT));
    }

    private static <R> R reply(CompletionStage<Outcome<R>> outcome) {
        return outcome.toCompletableFuture().join().orElseThrow();
    }

    @Test
    void afterItsReplicaFailedItNamesTheCause() throws Exception {
        var group = Group.of("counter", new Counter()).withVoters("r1");
        Config r1 = ConfigFactory.parseString("ringfence.replica = r1").withFallback(settings());
        try (var host = ReplicaHost.start(group, root, r1)) {
            host.submit("1", TIMEOUT).toCompletableFuture().join().orElseThrow();
            Throwable cause = new Invariants.Violation("the rules broke");
            Adapter.toClassic(host.system())
                    .actorSelection("/system/" + GroupNodes.nameOf("counter"))
                    .tell(new GroupActorMessage.LeaderFailed(cause), ActorRef.noSender());
            awaitEnd(host.system());

            assertThat(host.readiness().toCompletableFuture().join().reason())
                    .contains("the rules broke");
            assertThat(host.group(group).serving()).isInstanceOf(ServingState.Poisoned.class);
            assertThat(host.query("get", Duration.ofMillis(100)).toCompletableFuture().join())
                    .isInstanceOf(Outcome.Rejected.class)
                    .asString()
                    .contains("the rules broke");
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
        ActorTestKit waiting = ActorTestKit.create();
        TestProbe<Void> probe = waiting.createTestProbe();
        Set<Object> begun = Collections.newSetFromMap(new IdentityHashMap<>());
        try (var counter = start("r1", nobody().withFallback(settings()))) {
            probe.awaitAssert(
                    TIMEOUT,
                    () -> {
                        begun.add(counter.system());
                        return assertThat(begun).hasSizeGreaterThan(5);
                    });
            probe.awaitAssert(TIMEOUT, () -> assertThat(threads()).isBetween(1L, 4L));
            assertThat(counter.submit(new Add(1), Duration.ofMillis(100)).toCompletableFuture())
                    .succeedsWithin(TIMEOUT)
                    .isInstanceOf(Outcome.Rejected.class);
        } finally {
            waiting.shutdownTestKit();
        }
        assertThat(databases()).isZero();

        try (var counter = start("r1", settings())) {
            assertThat(value(counter.submit(new Add(1), TIMEOUT))).isEqualTo(1);
        }
    }

    @Test
    void requestsWaitForTheNextActorSystemIfTheFirstIsTerminating() throws Exception {
        Config ending =
                ConfigFactory.parseString(
                        "akka.actor.typed.extensions = [io.ringfence.EndingSystem]");
        try (var counter = start("r1", ending.withFallback(settings()))) {
            CompletionStage<Outcome<CounterReply>> early = counter.submit(new Add(1), TIMEOUT);
            EndingSystem.OVER.complete(Done.getInstance());
            assertThat(value(early)).isEqualTo(1);
            assertThat(value(counter.submit(new Add(1), TIMEOUT))).isEqualTo(2);
        }
    }

    /** An early request outlives the actor system that found no cluster. */
    @Test
    @Tag("ci")
    void itBootstrapsTheClusterWhenTheFirstSeedIsDown() throws Exception {
        Config own = settings();
        List<String> seeds = new ArrayList<>(List.of("akka://ringfence@127.0.0.1:1"));
        seeds.addAll(own.getStringList("akka.cluster.seed-nodes"));
        Config second =
                ConfigFactory.parseString(
                                """
                                akka.cluster.seed-node-timeout = 500 ms
                                akka.cluster.shutdown-after-unsuccessful-join-seed-nodes = 4 s
                                """)
                        .withValue(
                                "akka.cluster.seed-nodes", ConfigValueFactory.fromIterable(seeds));
        try (var counter = start("r1", second.withFallback(own))) {
            CompletionStage<Outcome<CounterReply>> write = counter.submit(new Add(1), TIMEOUT);
            CompletionStage<Outcome<CounterReply>> read = counter.query(new Get(), TIMEOUT);
            awaitEnd(counter.system());
            assertThat(value(write)).isEqualTo(1);
            assertThat(value(read)).isBetween(0L, 1L);
            assertThat(value(counter.submit(new Add(1), TIMEOUT))).isEqualTo(2);
        }
    }

    @Test
    void pendingRequestsAreRejectedOnClose() throws Exception {
        var group = Group.of("counter", AtomicCounter.machine()).withVoters("r1", "r2", "r3");
        Config r1 = ConfigFactory.parseString("ringfence.replica = r1").withFallback(settings());
        CompletionStage<Outcome<CounterReply>> write;
        try (var counter = ReplicaHost.start(group, root.resolve("r1"), r1)) {
            write = counter.submit(new Add(1), Duration.ofHours(1));
        }
        assertThat(write).succeedsWithin(TIMEOUT).isInstanceOf(Outcome.Rejected.class);
    }

    /** Seeds that accept connections probably have a cluster, and are only slow. */
    @Test
    void theFirstSeedWaitsLongerForOthersThatListen() throws Exception {
        try (ServerSocket r2 = new ServerSocket(0, 9, InetAddress.getLoopbackAddress());
                ServerSocket r3 = new ServerSocket(0, 9, InetAddress.getLoopbackAddress())) {
            Config own = settings();
            List<String> seeds = new ArrayList<>(own.getStringList("akka.cluster.seed-nodes"));
            seeds.add("akka://ringfence@127.0.0.1:" + r2.getLocalPort());
            seeds.add("akka://ringfence@127.0.0.1:" + r3.getLocalPort());
            Config first = ConfigFactory.parseMap(Map.of("akka.cluster.seed-nodes", seeds));
            try (var counter = start("r1", first.withFallback(own))) {
                Config used = counter.system().settings().config();
                assertThat(used.getDuration("akka.cluster.seed-node-timeout")).hasSeconds(9);
            }
        }
    }

    /** {@code -Dakka.cluster.seed-nodes.0=...} is how Akka takes lists on a command line. */
    @Test
    void listsCanBeNumberedSystemProperties() throws Exception {
        Config own = settings();
        Map<String, String> properties =
                Map.of(
                        "akka.cluster.seed-nodes.0",
                        own.getStringList("akka.cluster.seed-nodes").get(0),
                        "akka.cluster.roles.0",
                        "shop");
        properties.forEach(System::setProperty);
        ConfigFactory.invalidateCaches();
        try (var counter = start("r1", own)) {
            assertThat(value(counter.submit(new Add(1), TIMEOUT))).isEqualTo(1);
            assertThat(Cluster.get(counter.system()).selfMember().getRoles())
                    .contains("shop", RingfenceConfig.ROLE);
        } finally {
            properties.keySet().forEach(System::clearProperty);
            ConfigFactory.invalidateCaches();
        }
    }

    @Test
    void aReplicaThatIsNotAVoterIsRejected() {
        assertThatThrownBy(() -> start("r2", settings()))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("r2");
    }

    @Test
    void aMissingReplicaIdNamesTheSetting() {
        var group = Group.of("counter", AtomicCounter.machine()).withVoters("r1");
        Path data = root.resolve("data");
        assertThatThrownBy(() -> ReplicaHost.start(group, data, settings()))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("-Dringfence.replica=r1");
        assertThat(data).doesNotExist();
    }

    /** The application's actors use the group like any service, also after the node was downed. */
    @Test
    void anApplicationCanSupplyItsActorSystem() throws Exception {
        try (var counter = shop("shop").start()) {
            ActorSystem<?> first = counter.system();
            assertThat(value(fromInside(first))).isEqualTo(1);
            assertThat(first.settings().config().getString("akka.scheduler.implementation"))
                    .isEqualTo("akka.actor.LightArrayRevolverScheduler");
            Cluster cluster = Cluster.get(first);
            cluster.manager().tell(new Down(cluster.selfMember().address()));
            awaitEnd(first);
            assertThat(value(counter.submit(new Add(1), TIMEOUT))).isEqualTo(2);
            assertThat(counter.system().name()).isEqualTo("shop");
            assertThat(value(fromInside(counter.system()))).isEqualTo(3);
        }
    }

    @Test
    void anApplicationCanSupplyItsDatabase() throws Exception {
        ReplicaId replica = ReplicaId.of("r1");
        try (DataDirectory elsewhere = DataDirectory.open(root.resolve("db"), "any", replica)) {
            EmbeddedPostgres server = EmbeddedPostgres.start(elsewhere);
            Database login = server.database();
            Database given = new Database(login.jdbcUrl(), login.user(), login.password());
            try {
                try (var counter = shop("shop").withDatabase(given).start()) {
                    assertThat(value(counter.submit(new Add(1), TIMEOUT))).isEqualTo(1);
                    assertThat(databases()).as("that one alone").isEqualTo(1);
                }
                assertThatThrownBy(shop("shop")::start)
                        .as("without its database")
                        .hasMessageContainingAll(given.address(), "no database is configured");
                try (var again = shop("shop").withDatabase(given).start()) {
                    assertThat(value(again.submit(new Add(1), TIMEOUT))).isEqualTo(2);
                }
                try (Connection connection = given.connect(TIMEOUT);
                        Statement statement = connection.createStatement()) {
                    statement.execute("CREATE SCHEMA AUTHORIZATION " + given.user());
                }
                assertThatThrownBy(shop("shop").withDatabase(given)::start)
                        .as("with another schema")
                        .hasMessageContaining("Put the schema 'public' first");
            } finally {
                server.stop();
            }
        }
    }

    private static CompletionStage<Outcome<CounterReply>> fromInside(ActorSystem<?> system) {
        return RingfenceClient.get(system)
                .group("counter", AtomicCounter.codec())
                .submit(new Add(1), TIMEOUT);
    }

    /** Such a node would look for its cluster forever. */
    @Test
    void anActorSystemWithAnotherNameThanItsSeedsIsRejected() throws Exception {
        var shop = shop("market");
        assertThatThrownBy(shop::start)
                .isInstanceOf(StartupException.class)
                .hasMessageContaining("its name is market, but in akka.cluster.seed-nodes");
        assertThat(databases()).isZero();
    }

    private ReplicaSetup<CounterCommand, CounterReply> shop(String name) {
        Config own = settings();
        String seed = own.getStringList("akka.cluster.seed-nodes").get(0);
        Config seeds =
                ConfigFactory.parseMap(
                        Map.of(
                                "ringfence.replica",
                                "r1",
                                "akka.cluster.seed-nodes",
                                List.of(seed.replace("ringfence", "shop"))));
        return ReplicaSetup.of(
                        Group.of("counter", AtomicCounter.machine()).withVoters("r1"),
                        root.resolve("r1"))
                .withOverrides(seeds.withFallback(own))
                .withSystem(setup -> ActorSystem.create(Behaviors.empty(), name, setup));
    }

    private ReplicaHost<CounterCommand, CounterReply> start(String replica, Config settings)
            throws InterruptedException {
        return ReplicaHost.start(
                Group.of("counter", AtomicCounter.machine()).withVoters("r1"),
                root.resolve("r1"),
                ConfigFactory.parseString("ringfence.replica = " + replica).withFallback(settings));
    }

    private static Config settings() {
        int port = TestPorts.free();
        return ConfigFactory.parseString(
                        """
                        akka.remote.artery.canonical { hostname = 127.0.0.1, port = %d }
                        akka.cluster.seed-nodes = ["akka://ringfence@127.0.0.1:%d"]
                        """
                                .formatted(port, port))
                .withFallback(TestSettings.QUICK_CLUSTER);
    }

    /** Settings with which the search for a cluster times out at once. */
    private static Config nobody() {
        return ConfigFactory.parseString(
                """
                akka.cluster.seed-nodes = ["akka://ringfence@127.0.0.1:1"]
                akka.cluster.shutdown-after-unsuccessful-join-seed-nodes = 1 ms
                """);
    }

    private static long value(CompletionStage<Outcome<CounterReply>> asked) {
        Outcome<CounterReply> outcome = asked.toCompletableFuture().join();
        assertThat(outcome).isInstanceOf(Outcome.Done.class);
        return ((Value) ((Outcome.Done<CounterReply>) outcome).result()).value();
    }

    private static void awaitEnd(ActorSystem<?> system) throws Exception {
        system.getWhenTerminated().toCompletableFuture().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    private void killDatabase() {
        ProcessHandle.allProcesses().filter(this::isOurs).forEach(ProcessHandle::destroyForcibly);
    }

    private long databases() {
        return ProcessHandle.allProcesses().filter(this::isOurs).count();
    }

    /** Counts the chunk store's threads, of which each actor system has two. */
    private static long threads() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().startsWith("ringfence-chunks"))
                .count();
    }

    /** The postmaster's command line contains its data directory. */
    private boolean isOurs(ProcessHandle process) {
        String line = process.info().commandLine().orElse("");
        return line.contains("postgres") && line.contains(root.toString());
    }
}
