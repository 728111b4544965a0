package io.ringfence.partitions;

import static io.ringfence.Eventually.await;
import static io.ringfence.TestMember.TIMEOUT;
import static io.ringfence.TestMember.done;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.CoordinatedShutdown;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import io.micrometer.observation.ObservationRegistry;
import io.ringfence.Alarms;
import io.ringfence.Group;
import io.ringfence.HostedPartitions;
import io.ringfence.Ledger;
import io.ringfence.Ledger.Command;
import io.ringfence.Ledger.Read;
import io.ringfence.Ledger.Totals;
import io.ringfence.Ledger.Transfer;
import io.ringfence.LedgerHosts;
import io.ringfence.TestSettings;
import io.ringfence.api.Consistency;
import io.ringfence.api.GroupClient;
import io.ringfence.api.GroupMessage;
import io.ringfence.api.Outcome;
import io.ringfence.api.PartitionedClient;
import io.ringfence.api.RingfenceClient;
import io.ringfence.api.internal.Partition;
import io.ringfence.api.internal.client.PartitionRouter;
import io.ringfence.api.internal.client.Requester;
import io.ringfence.api.internal.client.WaitingBytes;
import io.ringfence.outbox.Outbox;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.internal.effects.Metadata;
import io.ringfence.requests.MetadataTest.Tracer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three partitions on one node. */
class PartitionsTest {
    private static final List<String> SPANS = new CopyOnWriteArrayList<>();
    private static final Queue<Map<String, String>> CREDITED = new ConcurrentLinkedQueue<>();

    @TempDir static Path root;
    private static LedgerHosts hosts;
    private static HostedPartitions<Command, Totals> ledger;

    @BeforeAll
    static void start() throws InterruptedException {
        hosts = new LedgerHosts(root, 3, "r1");
        hosts.machine.publishes = true;
        ObservationRegistry traces = ObservationRegistry.create();
        traces.observationConfig().observationHandler(new Tracer("r1", SPANS));
        Outbox<Ledger.Event, Command> credits =
                Outbox.each(
                        Ledger.CREDITS,
                        next -> {
                            CREDITED.add(next.metadata());
                            return Optional.empty();
                        });
        hosts.start(
                "r1",
                hosts.group,
                "",
                setup -> setup.withObservations(traces).withOutbox(hosts.machine, credits));
        ledger = hosts.client("r1");
    }

    @AfterAll
    static void stop() {
        hosts.close();
    }

    private static long received(String account) {
        return done(ledger.query(new Read(account), TIMEOUT)).received();
    }

    @Test
    void thePartitionsOfAClientDivideItsLimitForWaitingRequests() {
        received("a");
        // No node has a fourth partition, so its requests wait as in an outage.
        Requester<?, ?> unserved = hosts.partitions("r1").router().partition(3).requester();
        Payload command = Payload.wrap(new byte[1 << 20]);
        for (long bytes = 0; bytes < WaitingBytes.SERVICE_BYTES_MAX / 3; bytes += command.size()) {
            unserved.submitRaw(command, Metadata.NONE, TIMEOUT);
        }
        assertThat(unserved.submitRaw(command, Metadata.NONE, TIMEOUT).toCompletableFuture().join())
                .isInstanceOfSatisfying(
                        Outcome.Rejected.class,
                        o -> assertThat(o.rejection()).isInstanceOf(Rejection.Overloaded.class));
    }

    /** Returns once a transfer to another partition has arrived. */
    private static void assertDelivers(Function<Command, Outcome<Totals>> submitting) {
        String to = hosts.account("b", 2);
        long before = received(to);
        submitting.apply(new Transfer(hosts.account("a", 0), to, 5)).orElseThrow();
        await(() -> assertThat(received(to)).isEqualTo(before + 1));
    }

    @Test
    void aHostSendsEachCommandToThePartitionOfItsKey() {
        assertDelivers(
                command -> hosts.host("r1").submit(command, TIMEOUT).toCompletableFuture().join());

        List<Outcome<Totals>> all =
                ledger.queryAll(new Read(""), TIMEOUT).toCompletableFuture().join();
        assertThat(all).hasSize(3);
        assertThat(all.get(0).orElseThrow().cents()).isNegative();
        assertThat(all.get(2).orElseThrow().cents()).isPositive();
        assertThat(hosts.host("r1").readiness().toCompletableFuture().join().reason())
                .contains("all 3 replicas");
    }

    @Test
    void anActorSubmits() {
        TestProbe<Outcome<Totals>> probe = TestProbe.create(hosts.host("r1").system());
        assertDelivers(
                command -> {
                    ledger.ref().tell(new GroupMessage.Submit<>(command, TIMEOUT, probe.getRef()));
                    return probe.receiveMessage(TIMEOUT);
                });
    }

    @Test
    void aServiceWithoutAReplicaLearnsTheNumberOfPartitionsAndNeedsTheRightKeys() {
        Config config =
                TestSettings.service("service")
                        .withValue(
                                "akka.cluster.seed-nodes",
                                ConfigValueFactory.fromIterable(hosts.seeds()));
        ActorSystem<Void> service = ActorSystem.create(Behaviors.empty(), "ringfence", config);
        try {
            PartitionedClient<Command, Totals> client =
                    RingfenceClient.get(service)
                            .partitioned("ledger", hosts.machine.codec(), Command::account);

            assertDelivers(command -> client.submit(command, TIMEOUT).toCompletableFuture().join());
            assertThat(client.partitions(TIMEOUT).toCompletableFuture().join()).hasSize(3);
            assertOtherKeysAreRejected(service);
        } finally {
            CoordinatedShutdown.get(service)
                    .runAll(CoordinatedShutdown.unknownReason())
                    .toCompletableFuture()
                    .join();
        }
    }

    @Test
    void aPartitionRejectsAKeyThatIsNotItsOwn() {
        GroupClient<Command, Totals> first =
                ledger.forKey(hosts.account("a", 0), TIMEOUT).toCompletableFuture().join();

        assertThatThrownBy(
                        () ->
                                done(
                                        first.submit(
                                                new Transfer(hosts.account("a", 1), "b", 1),
                                                TIMEOUT)))
                .hasMessageContaining("partition 1");
    }

    private static void assertMisrouted(CompletionStage<? extends Outcome<?>> request) {
        assertThat(request.toCompletableFuture().join())
                .isInstanceOfSatisfying(
                        Outcome.Rejected.class,
                        o -> assertThat(o.rejection().reason()).contains("another key function"));
    }

    @Test
    void aPartitionRejectsAQueryAndAWatchWhoseKeyIsNotItsOwn() {
        GroupClient<Command, Totals> first =
                ledger.forKey(hosts.account("a", 0), TIMEOUT).toCompletableFuture().join();
        Read foreign = new Read(hosts.account("a", 1));

        assertMisrouted(first.query(foreign, TIMEOUT));
        assertMisrouted(first.changes(foreign, Index.of(1), TIMEOUT));

        done(first.query(new Read(hosts.account("b", 0)), TIMEOUT));
        done(first.query(new Read(""), TIMEOUT));
        assertThat(ledger.queryAll(foreign, TIMEOUT).toCompletableFuture().join())
                .allMatch(Outcome.Done.class::isInstance);
        for (var each : ledger.partitions(TIMEOUT).toCompletableFuture().join()) {
            done(each.query(foreign, TIMEOUT));
        }
    }

    private static void assertOtherKeysAreRejected(ActorSystem<?> service) {
        PartitionedClient<Command, Totals> client =
                new PartitionRouter<>(service, "ledger", hosts.machine.codec(), any -> "", 1 << 10);
        Read read = new Read(hosts.account("a", (Partition.of("", 3) + 1) % 3));
        for (Consistency level :
                List.of(
                        Consistency.LINEARIZABLE,
                        Consistency.LEASE,
                        Consistency.atLeast(1),
                        Consistency.LOCAL)) {
            // Concurrent requests are sent in batches.
            Stream.generate(() -> client.query(read, level, TIMEOUT))
                    .limit(20)
                    .toList()
                    .forEach(PartitionsTest::assertMisrouted);
        }
    }

    @Test
    void metadataAndTheTraceFollowAMessageIntoTheOutboxOfItsReceiver() {
        assertDelivers(
                command -> {
                    Tracer.TRACE.set("t-17");
                    try {
                        return ledger.submit(command, Map.of("user", "ann"), TIMEOUT)
                                .toCompletableFuture()
                                .join();
                    } finally {
                        Tracer.TRACE.remove();
                    }
                });

        await(() -> assertThat(CREDITED).contains(Map.of("user", "ann", "trace", "t-17")));
        assertThat(SPANS).contains("t-17 decide Transfer on r1", "t-17 decide Credit on r1");
    }

    @Test
    void aClientCannotPassItsCommandOffAsAMessage() {
        Map<String, String> forged = Map.of("ringfence.message", "0 0/0 9/9 1");

        assertThatThrownBy(() -> done(ledger.submit(new Transfer("a", "b", 1), forged, TIMEOUT)))
                .hasMessageContaining("ringfence.message");
    }

    @Test
    void aMessageThatThrowsIsParkedAndPassedUntilTheStateMachineIsCorrected() {
        String poisoned = hosts.account("x", 1);
        long before = received(poisoned);
        hosts.machine.broken = true;
        done(ledger.submit(new Transfer(hosts.account("a", 0), poisoned, 1), TIMEOUT));
        done(ledger.submit(new Transfer(hosts.account("a", 0), hosts.account("b", 1), 1), TIMEOUT));

        await(() -> assertThat(hosts.view("r1").backlog(1).parked()).isOne());
        await(() -> assertThat(received(poisoned)).isEqualTo(before + 1));

        hosts.machine.broken = false;
        await(() -> assertThat(hosts.view("r1").backlog(1).parked()).isZero());
        assertThat(received(poisoned)).isEqualTo(before + 2);
    }

    @Test
    void aBackupNamesTheNodeWhoseMessageIsStillInFlight() {
        String to = hosts.account("b", 2);
        long before = received(to);
        CompletableFuture<Void> released = new CompletableFuture<>();
        hosts.machine.onCredit = released::join;
        try {
            done(ledger.submit(new Transfer(hosts.account("a", 0), to, 5), TIMEOUT));
            await(() -> assertThat(released.getNumberOfDependents()).isPositive());

            await(
                    () ->
                            assertThatThrownBy(
                                            () ->
                                                    done(
                                                            hosts.partitions("r1")
                                                                    .snapshotAll(
                                                                            Duration.ofMillis(
                                                                                    500))))
                                    .hasMessageContaining(
                                            "paused their messages in time: check r1"));
        } finally {
            released.complete(null);
        }
        await(() -> assertThat(received(to)).isEqualTo(before + 1));
    }

    @Test
    void theLastNodesCannotBeDrained() {
        assertDelivers(command -> ledger.submit(command, TIMEOUT).toCompletableFuture().join());

        assertThatThrownBy(() -> done(hosts.partitions("r1").drain("r1", true, TIMEOUT)))
                .hasMessageContaining("add a node first");
        assertThatThrownBy(() -> done(hosts.partitions("r1").drain("r9", true, TIMEOUT)))
                .hasMessageContaining("the nodes are r1");
    }

    @Test
    void aGroupWithPartitionsNeedsKeysAndAValidNumber() {
        assertThatThrownBy(() -> Group.of("alarms", new Alarms()).withPartitions(2))
                .hasMessageContaining("must implement Partitioned");
        assertThatThrownBy(() -> hosts.group.withPartitions(65))
                .hasMessageContaining("from 1 to 64");
        assertThatThrownBy(() -> hosts.host("r1").group(hosts.group))
                .hasMessageContaining("ReplicaHost.partitioned");
    }
}
