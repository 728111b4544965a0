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
import akka.cluster.typed.ClusterSingleton;
import akka.cluster.typed.ClusterSingletonSettings;
import akka.cluster.typed.SingletonActor;
import io.ringfence.Disk;
import io.ringfence.TestMember;
import io.ringfence.api.Outcome;
import io.ringfence.machines.LeaseCommand.Release;
import io.ringfence.machines.LeaseCommand.Renew;
import io.ringfence.machines.LeaseListing;
import io.ringfence.machines.LeaseReply.Fenced;
import io.ringfence.machines.LeaseReply.Granted;
import io.ringfence.machines.ListLeases;
import io.ringfence.machines.TimestampCommand.Take;
import io.ringfence.protocol.EntryId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Three nodes with a replica and two services without one, in one JVM and one cluster. */
@Tag("ci")
class SingletonLeaseTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Duration TIMEOUT = Duration.ofSeconds(15);
    private static final String[] VOTERS = {"r1", "r2", "r3"};
    private static final ServiceKey<String> JOBS = ServiceKey.create(String.class, "jobs");
    private static final String SERVICE =
            """
            akka.cluster.singleton {
              use-lease = "ringfence.coordination.lease"
              lease-retry-interval = 200 ms
            }
            ringfence.coordination.lease { heartbeat-timeout = 15 s, heartbeat-interval = 500 ms }
            """;

    private final List<LeaseNode> nodes = new ArrayList<>();
    private final List<TestMember> services = new ArrayList<>();
    private TestProbe<Report> probe;

    /** What a singleton reports when it starts and stops. */
    private record Report(ActorSystem<?> at, boolean begins, EntryId token) {}

    @BeforeEach
    void start() {
        for (String replica : VOTERS) nodes.add(new LeaseNode(replica, Disk.empty(), "", VOTERS));
        nodes.forEach(node -> node.join(nodes.get(0)));
        nodes.get(0).awaitMembersUp(VOTERS.length);
        // A lease counts from its request, which must not wait for the first leader.
        nodes.get(0).takeOver();
        probe = TestProbe.create(nodes.get(2).system());
        for (int i = 0; i < 2; i++) services.add(service());
        nodes.get(2).awaitMembersUp(5);
    }

    @AfterEach
    void stop() {
        TestMember.closeAll(services);
        TestMember.closeAll(nodes);
    }

    private TestMember service() {
        TestMember service = LeaseNode.service(SERVICE).join(nodes.get(0));
        ActorSystem<Void> system = service.system();
        ClusterSingleton.get(system)
                .init(
                        SingletonActor.of(singleton(probe.getRef()), "jobs")
                                .withStopMessage("stop")
                                .withSettings(
                                        ClusterSingletonSettings.create(system)
                                                .withRole("service")));
        return service;
    }

    /** The service whose actor has sent the report. */
    private TestMember sender(Report report) {
        return services.stream().filter(s -> s.system() == report.at()).findFirst().orElseThrow();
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
        assertThat(nodes.get(0).status().role()).isEqualTo("leader");
        String name = held().name();
        nodes.get(0).close();
        // The holder sends the second renewal only after the response to the first.
        awaitRenewal(first.token());
        awaitRenewal(first.token());
        probe.expectNoMessage();
        assertThat(FencingTokens.get(first.at()).ofSingleton("jobs")).contains(first.token());
        assertThat(nodes.get(1).submit(new Take(1)))
                .isInstanceOfSatisfying(
                        Outcome.Done.class,
                        done -> assertThat(done.at().epoch()).isGreaterThan(first.token().epoch()));

        sender(first).crash();
        nodes.get(1).down(sender(first));
        Renew briefly = new Renew(name, first.token(), OptionalLong.of(1));
        nodes.get(1)
                .await(() -> assertThat(nodes.get(1).write(briefly)).isInstanceOf(Fenced.class));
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
        nodes.get(0).write(new Release(held().name(), first.token()));

        Report again = probe.fishForMessage(PATIENCE, SingletonLeaseTest::untilItBegins).get(0);
        assertThat(again.token()).isGreaterThan(first.token());
        probe.awaitAssert(
                PATIENCE,
                () -> {
                    router.tell("speak");
                    return probe.expectMessage(Duration.ofMillis(200), again);
                });
    }

    private LeaseListing.Item held() {
        return ((LeaseListing) nodes.get(1).query(new ListLeases("", "", 1))).items().get(0);
    }

    /** Extends the lease to an hour. The holder's next renewal sets its own TTL again. */
    private void awaitRenewal(EntryId token) {
        LeaseNode node = nodes.get(1);
        OptionalLong hour = OptionalLong.of(Duration.ofHours(1).toMillis());
        assertThat(node.write(new Renew(held().name(), token, hour))).isInstanceOf(Granted.class);
        node.await(
                () -> assertThat(held().expiresInMillis()).isLessThanOrEqualTo(TIMEOUT.toMillis()));
    }

    private static FishingOutcome untilItBegins(Report word) {
        return word.begins() ? FishingOutcomes.complete() : FishingOutcomes.continueAndIgnore();
    }
}
