package io.ringfence.api.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.FishingOutcome;
import akka.actor.testkit.typed.javadsl.FishingOutcomes;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Routers;
import akka.actor.typed.receptionist.Receptionist;
import akka.actor.typed.receptionist.ServiceKey;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.ClusterSingleton;
import akka.cluster.typed.ClusterSingletonSettings;
import akka.cluster.typed.Down;
import akka.cluster.typed.SingletonActor;
import io.ringfence.api.Outcome;
import io.ringfence.machines.LeaseCommand.Release;
import io.ringfence.machines.LeaseListing;
import io.ringfence.machines.ListLeases;
import io.ringfence.machines.TimestampCommand.Take;
import io.ringfence.protocol.EntryId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Three nodes with a replica and two services without one, in one JVM and one cluster. */
@Tag("ci")
class SingletonLeaseTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Duration TIMEOUT = Duration.ofSeconds(8);
    private static final String[] VOTERS = {"r1", "r2", "r3"};
    private static final ServiceKey<String> JOBS = ServiceKey.create(String.class, "jobs");
    private static final String SERVICE =
            """
            akka.cluster.singleton {
              use-lease = "ringfence.coordination.lease"
              lease-retry-interval = 200 ms
            }
            ringfence.coordination.lease { heartbeat-timeout = 8 s, heartbeat-interval = 500 ms }
            """;

    private final List<LeaseNode> nodes = new ArrayList<>();
    private final List<ActorSystem<Void>> services = new ArrayList<>();
    private TestProbe<Report> probe;

    /** What a singleton reports when it starts and stops. */
    private record Report(ActorSystem<?> at, boolean begins, EntryId token) {}

    @BeforeEach
    void start() {
        for (String replica : VOTERS) nodes.add(LeaseNode.start(replica, "", VOTERS));
        nodes.forEach(node -> LeaseNode.join(node.system(), nodes.get(0).system()));
        probe = TestProbe.create(nodes.get(2).system());
        for (int i = 0; i < 2; i++) services.add(service());
        nodes.get(2).awaitMembers(5);
        assertThat(nodes.get(0).group().transfer("r1", PATIENCE).toCompletableFuture().join())
                .isInstanceOf(Outcome.Done.class);
    }

    @AfterEach
    void stop() {
        services.forEach(LeaseNode::end);
        nodes.forEach(LeaseNode::close);
    }

    private ActorSystem<Void> service() {
        ActorSystem<Void> system = LeaseNode.service(SERVICE);
        LeaseNode.join(system, nodes.get(0).system());
        ClusterSingleton.get(system)
                .init(
                        SingletonActor.of(singleton(probe.getRef()), "jobs")
                                .withStopMessage("stop")
                                .withSettings(
                                        ClusterSingletonSettings.create(system)
                                                .withRole("service")));
        return system;
    }

    private static Behavior<String> singleton(ActorRef<Report> to) {
        return Behaviors.setup(
                context -> {
                    ActorSystem<?> here = context.getSystem();
                    EntryId token = FencingTokens.get(here).ofSingleton("jobs").orElseThrow();
                    here.receptionist().tell(Receptionist.register(JOBS, context.getSelf()));
                    to.tell(new Report(here, true, token));
                    return Behaviors.receive(String.class)
                            .onMessageEquals("stop", Behaviors::stopped)
                            .onMessageEquals(
                                    "speak",
                                    () -> {
                                        to.tell(new Report(here, true, token));
                                        return Behaviors.same();
                                    })
                            .onSignal(
                                    PostStop.class,
                                    stopped -> {
                                        to.tell(new Report(here, false, token));
                                        return Behaviors.same();
                                    })
                            .build();
                });
    }

    @Test
    @DisplayName(
            "a singleton with use-lease lives on while the group's leader crashes; when its own"
                    + " service does, another has it, under a later token")
    void aSingletonSurvivesTheGroupsLeader() {
        Report first = probe.receiveMessage(PATIENCE);
        assertThat(nodes.get(0).group().status().toCompletableFuture().join().role())
                .isEqualTo("leader");
        nodes.get(0).close();
        // Without renewals by the next leader, the lease would have expired by then.
        probe.expectNoMessage(TIMEOUT.plusSeconds(2));
        assertThat(FencingTokens.get(first.at()).ofSingleton("jobs")).contains(first.token());
        assertThat(nodes.get(1).group().submit(new Take(1), PATIENCE).toCompletableFuture().join())
                .isInstanceOfSatisfying(
                        Outcome.Done.class,
                        done -> assertThat(done.at().epoch()).isGreaterThan(first.token().epoch()));

        Down down = new Down(Cluster.get(first.at()).selfMember().address());
        LeaseNode.end(first.at());
        Cluster.get(nodes.get(1).system()).manager().tell(down);
        Report next = probe.fishForMessage(PATIENCE, SingletonLeaseTest::untilItBegins).get(0);
        assertThat(next.at()).isNotSameAs(first.at());
        assertThat(next.token()).isGreaterThan(first.token());
    }

    /** Akka's own proxy does not find the singleton again, so the manual recommends this. */
    @Test
    void aGroupRouterReachesASingletonThatHasLostItsLeaseOnce() {
        Report first = probe.receiveMessage(PATIENCE);
        ActorRef<String> router =
                first.at().systemActorOf(Routers.group(JOBS), "jobs-router", Props.empty());
        var group = nodes.get(0).group();
        var held = group.query(new ListLeases("", "", 1), PATIENCE).toCompletableFuture().join();
        String lease = ((LeaseListing) held.orElseThrow()).items().get(0).name();
        group.submit(new Release(lease, first.token()), PATIENCE).toCompletableFuture().join();

        Report again = probe.fishForMessage(PATIENCE, SingletonLeaseTest::untilItBegins).get(0);
        assertThat(again.token()).isGreaterThan(first.token());
        probe.awaitAssert(
                PATIENCE,
                () -> {
                    router.tell("speak");
                    return probe.expectMessage(Duration.ofMillis(200), again);
                });
    }

    private static FishingOutcome untilItBegins(Report word) {
        return word.begins() ? FishingOutcomes.complete() : FishingOutcomes.continueAndIgnore();
    }
}
