package io.ringfence.api.internal;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.ActorSelection;
import akka.actor.PoisonPill;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.Props;
import akka.actor.typed.Terminated;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.ClusterEvent.CurrentClusterState;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Down;
import akka.cluster.typed.Join;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.api.Outcome;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A node that was started again at its address, and is not {@code Up} yet. */
class DeathWatchTest {
    /** So long that Akka's own watch would have been answered, and ours have asked again. */
    private static final Duration SILENCE = Duration.ofSeconds(1);

    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private static final Outcome<Payload> DONE =
            new Outcome.Done<>(Payload.EMPTY, EntryId.of(3, 7));

    private static final Config CLUSTER =
            ConfigFactory.parseString(
                    """
                    akka.actor.provider = cluster
                    akka.remote.artery.canonical { hostname = 127.0.0.1, port = 0 }
                    akka.coordinated-shutdown.run-by-actor-system-terminate = off
                    akka.cluster {
                      roles = [ringfence]
                      jmx.enabled = off
                      allow-weakly-up-members = off
                      gossip-interval = 100ms
                      leader-actions-interval = 100ms
                      unreachable-nodes-reaper-interval = 100ms
                      failure-detector.acceptable-heartbeat-pause = 2s
                    }
                    """);

    private final List<ActorSystem<Void>> systems = new ArrayList<>();

    private ActorSystem<Void> start(int port) {
        Config config =
                ConfigFactory.parseString("akka.remote.artery.canonical.port = " + port)
                        .withFallback(CLUSTER)
                        .withFallback(ConfigFactory.load());
        ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "deaths", config);
        systems.add(system);
        return system;
    }

    private ActorSystem<Void> join(int port) {
        ActorSystem<Void> system = start(port);
        Cluster.get(system).manager().tell(Join.create(address(systems.get(0))));
        return system;
    }

    private static akka.actor.Address address(ActorSystem<?> system) {
        return Cluster.get(system).selfMember().address();
    }

    /** As a process that was killed: it says nothing to the others. */
    private static void end(ActorSystem<?> system) {
        system.terminate();
        system.getWhenTerminated().toCompletableFuture().join();
    }

    @AfterEach
    void endAll() {
        systems.forEach(DeathWatchTest::end);
    }

    private void await(String what, Predicate<CurrentClusterState> there) {
        ActorSystem<Void> first = systems.get(0);
        TestProbe.create(first)
                .awaitAssert(
                        PATIENCE,
                        () -> {
                            assertThat(Cluster.get(first).state()).as(what).matches(there);
                            return null;
                        });
    }

    private static long count(CurrentClusterState state, MemberStatus status) {
        return StreamSupport.stream(state.getMembers().spliterator(), false)
                .map(Member::status)
                .filter(status::equals)
                .count();
    }

    /** A cluster of two, from which a third member was removed. Tells that one's port. */
    private int removeOne() {
        ActorSystem<Void> here = join(0);
        ActorSystem<Void> again = join(0);
        join(0);
        await("all are up", state -> count(state, MemberStatus.up()) == 3);
        int port = address(again).getPort().orElseThrow();
        end(again);
        Cluster.get(here).manager().tell(new Down(address(again)));
        await("it is down", state -> count(state, MemberStatus.up()) == 2);
        await("it is removed", state -> count(state, MemberStatus.down()) == 0);
        return port;
    }

    /** It cannot become {@code Up}, because another member is unreachable. */
    private ActorSystem<Void> joiningAgain() {
        int port = removeOne();
        end(systems.get(2));
        await("one is unreachable", state -> !state.getUnreachable().isEmpty());
        ActorSystem<Void> restarted = join(port);
        await("it joins again", state -> count(state, MemberStatus.joining()) == 1);
        return restarted;
    }

    @Test
    void aLivingActorOnAJoiningNodeHasNotEnded() {
        onlyItsEndIsTold(joiningAgain());
    }

    /** Others may know that it has joined, and their gossip is on its way. */
    @Test
    void aLivingActorOnANodeThatIsNoMemberHereHasNotEnded() {
        onlyItsEndIsTold(start(removeOne()));
    }

    @Test
    void anActorOfARemovedNodeHasEnded() {
        int port = removeOne();
        ActorSystem<Void> here = systems.get(0);
        String path = "akka://deaths@127.0.0.1:" + port + "/system/gone#1";
        ActorRef<Object> gone = ActorRefResolver.get(here).resolveActorRef(path);
        TestProbe<Object> ours = TestProbe.create(here);
        here.systemActorOf(watching(gone, ours.getRef()), "ours", Props.empty());
        assertThat(ours.receiveMessage(PATIENCE)).isEqualTo(gone);
    }

    @Test
    void aServiceUsesANodeThatJoinsAgain() {
        ActorSystem<Void> restarted = joiningAgain();
        ActorSystem<Void> here = systems.get(0);
        restarted.systemActorOf(slowGroup(), "ringfence-g", Props.empty());
        Config settings = here.settings().config().getConfig("ringfence.client");
        CompletableFuture<Outcome<Payload>> outcome = new CompletableFuture<>();
        ClientRequest write =
                new ClientRequest(
                        ClientRequest.Kind.COMMAND, Payload.EMPTY, PATIENCE, outcome::complete);
        here.systemActorOf(ClientActor.create("g", settings), "service", Props.empty())
                .tell(new ClientActor.Take(write));
        assertThat(outcome.join()).isEqualTo(DONE);
    }

    /** Its answer comes after that of Akka's watch. */
    private static Behavior<Void> slowGroup() {
        Behavior<ClientWire.ToNode> door =
                Behaviors.receive(
                        (context, message) -> {
                            if (message instanceof ClientWire.Connect m) {
                                m.replyTo()
                                        .tell(
                                                new ClientWire.Connected(
                                                        context.getSelf(), true, true));
                            } else if (message instanceof ClientWire.PlainRequest m) {
                                context.scheduleOnce(
                                        SILENCE,
                                        m.replyTo(),
                                        new ClientWire.Answered(m.id(), DONE));
                            }
                            return Behaviors.same();
                        });
        return Behaviors.setup(
                group -> {
                    group.spawn(door, "door");
                    return Behaviors.empty();
                });
    }

    private void onlyItsEndIsTold(ActorSystem<Void> restarted) {
        ActorSystem<Void> here = systems.get(0);
        ActorRef<Object> there =
                restarted.systemActorOf(Behaviors.empty(), "living", Props.empty());
        ActorRef<Object> living =
                ActorRefResolver.get(here)
                        .resolveActorRef(
                                ActorRefResolver.get(restarted).toSerializationFormat(there));
        // Nobody watches an actor before there is a connection to its node.
        ActorSelection path = Adapter.toClassic(here).actorSelection(living.path());
        TestProbe.create(here)
                .awaitAssert(PATIENCE, () -> path.resolveOne(SILENCE).toCompletableFuture().join());
        TestProbe<Object> akkas = TestProbe.create(here);
        TestProbe<Object> ours = TestProbe.create(here);
        here.systemActorOf(akkasOwn(living, akkas.getRef()), "akkas", Props.empty());
        here.systemActorOf(watching(living, ours.getRef()), "ours", Props.empty());
        assertThat(akkas.receiveMessage()).as("Akka's watch goes by addresses").isEqualTo(living);
        ours.expectNoMessage(SILENCE);

        Adapter.toClassic(there).tell(PoisonPill.getInstance(), akka.actor.ActorRef.noSender());
        assertThat(ours.receiveMessage()).isEqualTo(living);
        ours.expectNoMessage(SILENCE);
    }

    private static Behavior<Object> watching(ActorRef<?> watched, ActorRef<Object> told) {
        return Behaviors.setup(
                context -> {
                    DeathWatch.of(context, ended -> (Object) ended).watch(watched);
                    return Behaviors.receive(Object.class)
                            .onAnyMessage(
                                    ended -> {
                                        told.tell(ended);
                                        return Behaviors.same();
                                    })
                            .build();
                });
    }

    private static Behavior<Object> akkasOwn(ActorRef<?> watched, ActorRef<Object> told) {
        return Behaviors.setup(
                context -> {
                    context.watch(watched);
                    return Behaviors.receive(Object.class)
                            .onSignal(
                                    Terminated.class,
                                    signal -> {
                                        told.tell(signal.getRef());
                                        return Behaviors.same();
                                    })
                            .build();
                });
    }
}
