package io.ringfence.api.internal.client;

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
import akka.cluster.typed.Join;
import akka.cluster.typed.Leave;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.wire.ClientWire;
import io.ringfence.api.internal.wire.Operation;
import io.ringfence.machines.Registry;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.identity.GroupIdentity;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Watches of actors on nodes that are not {@code Up}, for which Akka's own watch is wrong. */
@Tag("ci")
class DeathWatchTest {
    /** Long enough for Akka's own watch to respond, and for ours to check again. */
    private static final Duration SILENCE = Duration.ofMillis(500);

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static final Outcome<Payload> DONE =
            new Outcome.Done<>(Payload.EMPTY, EntryId.of(3, 7));

    /** Nodes stay {@code Joining} while no member has the role {@code key}. */
    private static final Config CLUSTER =
            ConfigFactory.parseString(
                    """
                    akka.actor.provider = cluster
                    akka.remote.artery {
                      canonical { hostname = 127.0.0.1, port = 0 }
                      advanced.outbound-restart-backoff = 50ms
                      advanced.shutdown-flush-timeout = 50ms
                    }
                    akka.coordinated-shutdown.run-by-actor-system-terminate = off
                    akka.cluster {
                      roles = [ringfence]
                      role.key.min-nr-of-members = 1
                      jmx.enabled = off
                      allow-weakly-up-members = off
                      periodic-tasks-initial-delay = 50ms
                      gossip-interval = 50ms
                      leader-actions-interval = 50ms
                      unreachable-nodes-reaper-interval = 50ms
                      retry-unsuccessful-join-after = 300ms
                    }
                    """);

    private static final String KEY = "akka.cluster.roles = [key]";

    private final List<ActorSystem<Void>> systems = new ArrayList<>();
    private final ActorSystem<Void> here = join(start(""));

    private ActorSystem<Void> start(String settings) {
        Config config =
                ConfigFactory.parseString(settings)
                        .withFallback(CLUSTER)
                        .withFallback(ConfigFactory.load());
        ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "deaths", config);
        systems.add(system);
        return system;
    }

    private ActorSystem<Void> join(ActorSystem<Void> system) {
        Cluster.get(system).manager().tell(Join.create(address(systems.get(0))));
        return system;
    }

    private static akka.actor.Address address(ActorSystem<?> system) {
        return Cluster.get(system).selfMember().address();
    }

    @AfterEach
    void terminateAll() {
        systems.forEach(ActorSystem::terminate);
        systems.forEach(system -> system.getWhenTerminated().toCompletableFuture().join());
    }

    private void await(String what, Predicate<CurrentClusterState> reached) {
        TestProbe.create(here)
                .awaitAssert(
                        TIMEOUT,
                        () -> assertThat(Cluster.get(here).state()).as(what).matches(reached));
    }

    private static long count(CurrentClusterState state, MemberStatus status) {
        return StreamSupport.stream(state.getMembers().spliterator(), false)
                .map(Member::status)
                .filter(status::equals)
                .count();
    }

    /** Lets a member join and leave, and returns its address. */
    private akka.actor.Address removeOne() {
        ActorSystem<Void> other = join(start(KEY));
        akka.actor.Address address = address(other);
        await("both are up", state -> count(state, MemberStatus.up()) == 2);
        Cluster.get(other).manager().tell(Leave.create(address));
        await("the member is removed", state -> state.members().size() == 1);
        other.getWhenTerminated().toCompletableFuture().join();
        return address;
    }

    private ActorSystem<Void> restart() {
        return start("akka.remote.artery.canonical.port = " + removeOne().getPort().orElseThrow());
    }

    private ActorSystem<Void> joiningAgain() {
        ActorSystem<Void> restarted = join(restart());
        await("the node joins again", state -> count(state, MemberStatus.joining()) == 1);
        return restarted;
    }

    /** Akka drops these watches, because the address has never been that of a member. */
    @Test
    void aWatchThatStartedWhileTheNodeWasJoiningReportsTheStop() {
        ActorSystem<Void> other = join(start(""));
        await("both are joining", state -> count(state, MemberStatus.joining()) == 2);
        ActorRef<Object> early = spawn(other, "early");
        ActorRef<Object> late = spawn(other, "late");
        TestProbe<Object> reports = TestProbe.create(here);
        here.systemActorOf(watching(early, reports.getRef()), "first", Props.empty());
        here.systemActorOf(watching(late, reports.getRef()), "second", Props.empty());
        reports.expectNoMessage(SILENCE);

        stop(early);
        reports.expectMessage(TIMEOUT, early);

        join(start(KEY));
        await("all are up", state -> count(state, MemberStatus.up()) == 3);
        reports.expectNoMessage(SILENCE);
        stop(late);
        reports.expectMessage(TIMEOUT, late);
    }

    @Test
    void aLiveActorOnAJoiningNodeIsNotReported() {
        onlyItsStopIsReported(joiningAgain(), DeathWatch.CHECK_INTERVAL);
    }

    /**
     * Others may know that it has joined, and their gossip is on its way. Here a late response
     * counts as the stop, so the interval leaves time for a response on a busy machine.
     */
    @Test
    void aLiveActorOnANodeNotYetKnownAsAMemberIsNotReported() {
        onlyItsStopIsReported(restart(), Duration.ofSeconds(2));
    }

    @Test
    void anActorOnARemovedNodeIsReported() {
        String path = removeOne() + "/system/gone#1";
        ActorRef<Object> gone = ActorRefResolver.get(here).resolveActorRef(path);
        TestProbe<Object> ours = TestProbe.create(here);
        here.systemActorOf(watching(gone, ours.getRef()), "ours", Props.empty());
        ours.expectMessage(TIMEOUT, gone);
    }

    @Test
    void aServiceUsesANodeThatJoinsAgain() {
        ActorSystem<Void> restarted = joiningAgain();
        restarted.systemActorOf(slowGroup(), "ringfence-g", Props.empty());
        CompletableFuture<Outcome<Payload>> outcome =
                ClientActor.start(here, "service", "g", Registry.codec(), 0, WaitingBytes::ofGroup)
                        .send(new Operation.Command(Payload.EMPTY), TIMEOUT)
                        .toCompletableFuture();
        assertThat(outcome.join()).isEqualTo(DONE);
    }

    /** The response arrives after that of Akka's watch. */
    private static Behavior<Void> slowGroup() {
        Behavior<ClientWire.ToNode> gateway =
                Behaviors.receive(
                        (context, message) -> {
                            if (message instanceof ClientWire.Connect m) {
                                m.replyTo()
                                        .tell(
                                                new ClientWire.Connected(
                                                        context.getSelf(),
                                                        true,
                                                        List.of(
                                                                new ClientWire.Claim(
                                                                        "g", GroupIdentity.NONE))));
                            } else if (message instanceof ClientWire.Request m) {
                                context.scheduleOnce(
                                        SILENCE,
                                        m.replyTo(),
                                        new ClientWire.Response(m.id(), DONE));
                            }
                            return Behaviors.same();
                        });
        return Behaviors.setup(
                group -> {
                    group.spawn(gateway, "door");
                    return Behaviors.empty();
                });
    }

    /** Starts an actor on that node, and returns the reference by which this node reaches it. */
    private ActorRef<Object> spawn(ActorSystem<Void> node, String name) {
        ActorRef<Object> there = node.systemActorOf(Behaviors.empty(), name, Props.empty());
        ActorRef<Object> remote =
                ActorRefResolver.get(here)
                        .resolveActorRef(ActorRefResolver.get(node).toSerializationFormat(there));
        // In practice an actor is watched only after there is a connection to its node.
        ActorSelection path = Adapter.toClassic(here).actorSelection(remote.path());
        TestProbe.create(here)
                .awaitAssert(TIMEOUT, () -> path.resolveOne(SILENCE).toCompletableFuture().join());
        return remote;
    }

    private static void stop(ActorRef<Object> actor) {
        Adapter.toClassic(actor).tell(PoisonPill.getInstance(), akka.actor.ActorRef.noSender());
    }

    private void onlyItsStopIsReported(ActorSystem<Void> restarted, Duration interval) {
        ActorRef<Object> living = spawn(restarted, "living");
        TestProbe<Object> akkas = TestProbe.create(here);
        TestProbe<Object> ours = TestProbe.create(here);
        here.systemActorOf(akkasOwn(living, akkas.getRef()), "akkas", Props.empty());
        assertThat(akkas.receiveMessage(TIMEOUT))
                .as("Akka's watch goes by addresses")
                .isEqualTo(living);
        here.systemActorOf(watching(living, ours.getRef(), interval), "ours", Props.empty());
        ours.expectNoMessage(interval.plus(SILENCE));

        stop(living);
        ours.expectMessage(TIMEOUT, living);
        ours.expectNoMessage(SILENCE);
    }

    private static Behavior<Object> watching(ActorRef<?> watched, ActorRef<Object> told) {
        return watching(watched, told, DeathWatch.CHECK_INTERVAL);
    }

    private static Behavior<Object> watching(
            ActorRef<?> watched, ActorRef<Object> told, Duration interval) {
        return Behaviors.setup(
                context -> {
                    DeathWatch.of(context, ended -> (Object) ended, interval).watch(watched);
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
