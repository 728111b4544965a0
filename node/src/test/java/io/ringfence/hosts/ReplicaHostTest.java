package io.ringfence.hosts;

import static io.ringfence.Eventually.await;
import static io.ringfence.TestMember.done;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.Done;
import akka.actor.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Down;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import io.ringfence.Counter;
import io.ringfence.Group;
import io.ringfence.GroupHandle;
import io.ringfence.HostedGroup;
import io.ringfence.ReplicaHost;
import io.ringfence.ReplicaSetup;
import io.ringfence.TestPorts;
import io.ringfence.TestSettings;
import io.ringfence.api.Change;
import io.ringfence.api.Consistency;
import io.ringfence.api.Outcome;
import io.ringfence.api.RingfenceClient;
import io.ringfence.api.Submitter;
import io.ringfence.api.WatchEnded;
import io.ringfence.internal.replica.message.GroupActorMessage;
import io.ringfence.internal.replica.peers.GroupNodes;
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
import io.ringfence.machines.SuiteReply;
import io.ringfence.persistence.DataDirectory;
import io.ringfence.persistence.Database;
import io.ringfence.persistence.EmbeddedPostgres;
import io.ringfence.persistence.StartupException;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.ServingState;
import io.ringfence.protocol.internal.values.Invariants;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A group of one replica, which can recover only from its own disk. */
class ReplicaHostTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** Runs the streams that outlive the actor systems of a host. */
    private static final ActorSystem<Void> CONSUMER =
            ActorSystem.create(
                    Behaviors.empty(),
                    "consumer",
                    ConfigFactory.parseString("akka.actor.provider = local"));

    @TempDir Path root;

    @AfterAll
    static void stopConsumer() {
        CONSUMER.terminate();
    }

    @Test
    void itRecoversWhenItIsDownedAndWhenItsDatabaseDies() throws Exception {
        Config settings = settings();
        try (var counter = start("r1", settings)) {
            assertThat(value(counter.submit(new Add(3), TIMEOUT))).isEqualTo(3);
            assertThatThrownBy(() -> counter.purge(TIMEOUT))
                    .hasMessage("this host has no group of entities");
            assertThatThrownBy(() -> start("r1", settings))
                    .isInstanceOf(StartupException.class)
                    .hasMessageContaining("r1");

            ActorSystem<?> first = counter.system();
            Cluster cluster = Cluster.get(first);
            cluster.manager().tell(new Down(cluster.selfMember().address()));
            awaitEnd(first);
            assertThat(value(counter.submit(new Add(1), TIMEOUT))).isEqualTo(4);

            databases(root).forEach(ProcessHandle::destroyForcibly);
            assertThat(value(counter.submit(new Add(1), TIMEOUT))).isEqualTo(5);
        }
        assertThat(databases(root)).isEmpty();
        try (var counter = start("r1", settings)) {
            assertThat(value(counter.query(new Get(), TIMEOUT))).isEqualTo(5);
        }
    }

    @Test
    void aHostedGroupReadsAndWatchesAcrossANewActorSystem() throws Exception {
        var group = Group.of("counter", new Counter()).withVoters("r1");
        Config r1 = ConfigFactory.parseString("ringfence.replica = r1").withFallback(settings());
        var sums = new LinkedBlockingQueue<Long>();
        CompletionStage<Done> watch;
        try (var host = ReplicaHost.start(group, root, r1)) {
            HostedGroup<String, Long> counter = host.group(group);
            watch =
                    counter.watch("get", Index.of(1))
                            .runForeach(change -> sums.add(change.what()), CONSUMER);
            Submitter<String, Long> session = host.group().toCompletableFuture().join().session();
            for (Submitter<String, Long> each : List.of(host, counter, session)) {
                done(each.submit("1", TIMEOUT));
            }
            assertThat(done(counter.changes("2", Index.of(1), TIMEOUT)).changes())
                    .extracting(Change::what)
                    .containsExactly(2L);
            await(() -> assertThat(sums).hasSize(3));

            ActorSystem<?> first = host.system();
            Cluster cluster = Cluster.get(first);
            cluster.manager().tell(new Down(cluster.selfMember().address()));
            awaitEnd(first);
            var written =
                    (Outcome.Done<Long>) counter.submit("1", TIMEOUT).toCompletableFuture().join();
            assertThat(done(counter.query("get", Consistency.atLeast(written.at()), TIMEOUT)))
                    .isEqualTo(4);
            Consistency ahead = Consistency.atLeast(Integer.MAX_VALUE);
            assertThat(counter.query("get", ahead, Duration.ofMillis(100)))
                    .succeedsWithin(TIMEOUT)
                    .isInstanceOf(Outcome.Rejected.class);
            await(() -> assertThat(sums).hasSize(4));
        }
        assertThat(watch).succeedsWithin(TIMEOUT);
        assertThat(sums).containsExactly(1L, 2L, 3L, 4L);
    }

    @Test
    @Tag("ci")
    void anErrorDuringTheStartStopsTheDatabaseAndFreesTheDirectory() {
        Error error = new ExceptionInInitializerError("a class of Akka");
        var setup =
                ReplicaSetup.of(Group.of("registry", Suite.machine()).withVoters("r1"), root)
                        .withOverrides(
                                ConfigFactory.parseString("ringfence.replica = r1")
                                        .withFallback(settings()))
                        .withSystem(
                                given -> {
                                    throw error;
                                });

        for (int attempt = 0; attempt < 2; attempt++) {
            assertThatThrownBy(setup::start).isSameAs(error);
            assertThat(databases(root)).isEmpty();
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
                Granted lease = (Granted) done(host.submit(new Acquire("l", "a", 1_000), TIMEOUT));
                var key = new RegistryCommand.Put("k", new byte[0]);
                put = done(host.submit(new PutEphemeral(key, "l", lease.token()), TIMEOUT));
            } while (!(put instanceof RegistryReply.Stored));
            var get = new RegistryCommand.Get("k");
            await(
                    () ->
                            assertThat(
                                            done(
                                                    host.group(group)
                                                            .query(
                                                                    get,
                                                                    Consistency.LOCAL,
                                                                    TIMEOUT)))
                                    .isInstanceOf(RegistryReply.NotFound.class));
        }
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
            host.whenEnded().toCompletableFuture().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            assertThat(host.group(group).watch("get", Index.of(1)).run(CONSUMER))
                    .failsWithin(TIMEOUT)
                    .withThrowableThat()
                    .withCauseInstanceOf(WatchEnded.class)
                    .withMessageContaining("the rules broke");
        }
    }

    @Test
    void requestsWaitForTheNextActorSystemIfTheFirstIsTerminating() throws Exception {
        Config ending =
                ConfigFactory.parseString(
                        "akka.actor.typed.extensions = [io.ringfence.hosts.EndingSystem]");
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

    /** Seeds that accept connections probably have a cluster, and are only slow. */
    @Test
    void theFirstSeedWaitsLongerForListeningOnesAndRejectsRequestsOnClose() throws Exception {
        try (ServerSocket r2 = new ServerSocket(0, 9, InetAddress.getLoopbackAddress());
                ServerSocket r3 = new ServerSocket(0, 9, InetAddress.getLoopbackAddress())) {
            Config own = settings();
            List<String> seeds = new ArrayList<>(own.getStringList("akka.cluster.seed-nodes"));
            seeds.add("akka://ringfence@127.0.0.1:" + r2.getLocalPort());
            seeds.add("akka://ringfence@127.0.0.1:" + r3.getLocalPort());
            Config first = ConfigFactory.parseMap(Map.of("akka.cluster.seed-nodes", seeds));
            Config r1 = ConfigFactory.parseString("ringfence.replica = r1").withFallback(first);
            var group = Group.of("counter", AtomicCounter.machine()).withVoters("r1", "r2", "r3");
            CompletionStage<Outcome<CounterReply>> write;
            try (var counter = ReplicaHost.start(group, root, r1.withFallback(own))) {
                write = counter.submit(new Add(1), Duration.ofHours(1));
                Config used = counter.system().settings().config();
                assertThat(used.getDuration("akka.cluster.seed-node-timeout")).hasSeconds(9);
            }
            assertThat(write).succeedsWithin(TIMEOUT).isInstanceOf(Outcome.Rejected.class);
        }
    }

    @Test
    void aReplicaThatIsNotAVoterIsRejected() {
        assertThatThrownBy(() -> start("r2", settings()))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("r2");
    }

    /** A host that had locked its directory and installed its hook would delay the JVM's exit. */
    @Test
    void aReadOnlyReplicaWithoutOtherSeedsIsRejectedBeforeItHoldsAnything() {
        Config reader = ConfigFactory.parseString("ringfence.reader = on");
        assertThatThrownBy(() -> start("r2", reader.withFallback(settings())))
                .hasMessageContaining("a read-only replica cannot bootstrap a cluster");
        assertThat(root.resolve("r1")).doesNotExist();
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
                    assertThat(databases(root)).as("that one alone").hasSize(1);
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
        assertThat(databases(root)).isEmpty();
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

    static Config settings() {
        int port = TestPorts.free();
        return ConfigFactory.parseString(
                        """
                        akka.remote.artery.canonical { hostname = 127.0.0.1, port = %d }
                        akka.cluster.seed-nodes = ["akka://ringfence@127.0.0.1:%d"]
                        """
                                .formatted(port, port))
                .withFallback(TestSettings.QUICK_CLUSTER);
    }

    static long value(CompletionStage<Outcome<CounterReply>> asked) {
        return ((Value) done(asked)).value();
    }

    private static void awaitEnd(ActorSystem<?> system) throws Exception {
        system.getWhenTerminated().toCompletableFuture().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    /** The postmaster's command line contains its data directory. */
    static List<ProcessHandle> databases(Path root) {
        return ProcessHandle.allProcesses()
                .filter(
                        process -> {
                            String line = process.info().commandLine().orElse("");
                            return line.contains("postgres") && line.contains(root.toString());
                        })
                .toList();
    }
}
