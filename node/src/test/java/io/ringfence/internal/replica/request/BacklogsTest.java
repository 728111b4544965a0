package io.ringfence.internal.replica.request;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.Address;
import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Join;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.RingfenceConfig;
import io.ringfence.api.Consistency;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.client.Backlogs;
import io.ringfence.api.internal.client.ClientRequest;
import io.ringfence.api.internal.wire.ClientWire;
import io.ringfence.api.internal.wire.Operation;
import io.ringfence.internal.replica.context.Contexts;
import io.ringfence.internal.replica.context.GroupClock;
import io.ringfence.internal.replica.context.GroupContext;
import io.ringfence.internal.replica.context.PublishedState;
import io.ringfence.internal.replica.message.LeaderMessage;
import io.ringfence.internal.replica.message.RouterMessage;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.ServingState;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.values.Roster;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a node sends to an actor on another node that has stopped taking its messages. */
@Tag("ci")
class BacklogsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Payload LARGE = Payload.wrap(new byte[256 << 10]);
    private static final int FITTING = 4;

    private static final Config CONFIG =
            RingfenceConfig.load(
                    ConfigFactory.parseString(
                            """
                            ringfence.replica = r1
                            akka.remote.artery.canonical { hostname = "127.0.0.1", port = 0 }
                            akka.test.single-expect-default = 60 s
                            """));
    private static final ActorTestKit HERE = ActorTestKit.create("test", CONFIG);
    private static final ActorTestKit THERE =
            ActorTestKit.create(
                    "test",
                    ConfigFactory.parseString("ringfence.replica = r2").withFallback(CONFIG));

    private final Backlogs backlogs = Backlogs.of(HERE.system());
    private final CompletableFuture<Void> resumed = new CompletableFuture<>();
    private final TestProbe<Object> received = THERE.createTestProbe();

    @BeforeEach
    void limit() {
        backlogs.limit((long) FITTING * LARGE.size());
    }

    @AfterEach
    void resume() {
        resumed.complete(null);
    }

    @AfterAll
    static void stop() {
        HERE.shutdownTestKit();
        THERE.shutdownTestKit();
    }

    /** An actor of the other node that blocks in its first message. */
    private <T> ActorRef<T> stalled() {
        ActorRef<T> actor =
                THERE.spawn(
                        Behaviors.<T>receiveMessage(
                                message -> {
                                    resumed.join();
                                    received.ref().tell(message);
                                    return Behaviors.same();
                                }),
                        DispatcherSelector.blocking());
        return remote(actor);
    }

    private static <T> ActorRef<T> remote(ActorRef<T> actor) {
        return ActorRefResolver.get(HERE.system())
                .resolveActorRef(ActorRefResolver.get(THERE.system()).toSerializationFormat(actor));
    }

    private void resumeAndAwaitRoom(ActorRef<?> peer) {
        resume();
        // Two probes may be needed: the second covers what was sent after the first.
        backlogs.limit(2L * LARGE.size());
        received.awaitAssert(TIMEOUT, () -> assertThat(backlogs.isFull(peer)).isFalse());
        limit();
    }

    @Test
    void requestsWaitWhileEarlierOnesHaveNotReachedTheLeader() {
        GroupContext shared =
                Contexts.of(
                        Roster.of("g", "r1"), CONFIG, GroupClock.system(), new PublishedState());
        ActorRef<RouterMessage> router =
                HERE.spawn(RouterActor.create(shared, Backlogs.of(HERE.system())));
        ActorRef<LeaderMessage> leader = stalled();
        Term epoch = Term.of(1);
        router.tell(
                new RouterMessage.ServingChanged(
                        epoch, new ServingState.Serving(epoch), leader, false));

        Outcome<Payload> outcome = submit(router, Duration.ofMillis(1)).join();
        for (int i = 0; i < 100 && !outcome.toString().contains("not received earlier"); i++) {
            outcome = submit(router, Duration.ofMillis(60)).join();
        }
        assertThat(outcome).isInstanceOf(Outcome.Rejected.class);
        assertThat(outcome.toString()).contains("has not received earlier requests");

        resumeAndAwaitRoom(leader);
        submit(router, TIMEOUT);
        received.receiveSeveralMessages(FITTING + 1);
    }

    private static CompletableFuture<Outcome<Payload>> submit(
            ActorRef<RouterMessage> router, Duration within) {
        CompletableFuture<Outcome<Payload>> outcome = new CompletableFuture<>();
        router.tell(
                new RouterMessage.Take(
                        new ClientRequest(
                                new Operation.Command(LARGE), within, outcome::complete)));
        return outcome;
    }

    @Test
    void largeRepliesToAStalledServiceAreReplacedBySmallOutcomes() {
        TestProbe<ClientRequest> taken = HERE.createTestProbe();
        Consumer<List<ClientRequest>> taker = all -> all.forEach(taken.ref()::tell);
        ActorRef<ClientWire.ToNode> gateway =
                HERE.spawn(
                        ClientGatewayActor.create(
                                taker,
                                HERE.<RouterMessage>createTestProbe().ref(),
                                self -> Optional.empty()));
        ActorRef<ClientWire.ToService> service = stalled();
        service.tell(new ClientWire.ProcessEnded("blocks the service"));
        int each = 5 * FITTING;
        for (int id = 0; id < 2 * each; id++) {
            gateway.tell(
                    new ClientWire.Request(
                            id,
                            1,
                            service,
                            id >= each
                                    ? new Operation.Command(Payload.EMPTY)
                                    : new Operation.Query(
                                            Payload.EMPTY, Consistency.LINEARIZABLE)));
            taken.receiveMessage().outcome().accept(new Outcome.Done<>(LARGE, EntryId.ZERO));
        }

        resumeAndAwaitRoom(service);
        List<String> outcomes =
                received.receiveSeveralMessages(1 + 2 * each).stream()
                        .skip(1)
                        .map(m -> ((ClientWire.Response) m).outcome().getClass().getSimpleName())
                        .toList();
        assertThat(outcomes.subList(0, each))
                .containsSequence(times(6, "Rejected"))
                .startsWith("Done")
                .endsWith("Rejected");
        assertThat(outcomes.subList(each, 2 * each))
                .containsSequence(times(10, "Done"))
                .endsWith("Unknown");
    }

    /** A client's address for replies is a message adapter. */
    @Test
    void theRepliesThatAMessageAdapterHasTakenMakeRoom() {
        // The backlog of a node outside the cluster is forgotten at the first lost probe.
        Address seed = Cluster.get(HERE.system()).selfMember().address();
        Stream.of(HERE, THERE)
                .forEach(kit -> Cluster.get(kit.system()).manager().tell(new Join(seed)));
        received.awaitAssert(
                TIMEOUT,
                () -> assertThat(Cluster.get(HERE.system()).state().getMembers()).hasSize(2));
        CompletableFuture<ActorRef<String>> own = new CompletableFuture<>();
        THERE.spawn(
                Behaviors.<String>setup(
                        context -> {
                            own.complete(context.messageAdapter(String.class, text -> text));
                            return Behaviors.ignore();
                        }));
        ActorRef<String> adapter = remote(own.join());

        backlogs.sent(adapter, (long) FITTING * LARGE.size());

        received.awaitAssert(TIMEOUT, () -> assertThat(backlogs.isFull(adapter)).isFalse());
    }

    private static List<String> times(int count, String text) {
        return Stream.generate(() -> text).limit(count).toList();
    }
}
