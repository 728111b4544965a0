package io.ringfence.api.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.FishingOutcome;
import akka.actor.testkit.typed.javadsl.FishingOutcomes;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.sharding.typed.javadsl.ClusterSharding;
import akka.cluster.sharding.typed.javadsl.Entity;
import akka.cluster.sharding.typed.javadsl.EntityTypeKey;
import io.ringfence.Disk;
import io.ringfence.TestMember;
import io.ringfence.machines.LeaseCommand.Acquire;
import io.ringfence.machines.LeaseCommand.Release;
import io.ringfence.machines.LeaseCommand.Renew;
import io.ringfence.machines.LeaseReply.Granted;
import io.ringfence.machines.LeaseReply.Released;
import io.ringfence.protocol.EntryId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Two services whose shards have leases, in a group of their cluster. */
@Tag("ci")
class ShardingLeaseTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** Longer than any wait here, so that such a lease moves only if it is released. */
    private static final Duration LONG = Duration.ofMinutes(10);

    private static final Duration SHORT = Duration.ofSeconds(6);
    private static final EntityTypeKey<String> JOBS = EntityTypeKey.create(String.class, "jobs");
    private static final int SHARDS = 10;

    /** Three entities, in three shards. */
    private static final String A = "a";

    private static final String B = "b";
    private static final String C = "c";

    private final List<TestMember> services = new ArrayList<>();
    private final LeaseNode node = LeaseNode.alone(Disk.empty(), "");
    private final TestProbe<Report> probe = TestProbe.create(node.system());

    /** What the entity reports when it starts and stops. */
    private record Report(ActorSystem<?> at, boolean begins, EntryId token) {}

    @AfterEach
    void stop() {
        TestMember.closeAll(services);
        node.close();
    }

    /** The lease of the entity's shard, as Akka names it. */
    private static String leaseOf(String entity) {
        return "test-shard-jobs-" + Math.abs(entity.hashCode() % SHARDS);
    }

    private void startServices(Duration timeout) {
        for (int i = 0; i < 2; i++) services.add(service(timeout));
        node.awaitMembersUp(3);
    }

    private TestMember service(Duration timeout) {
        String settings =
                """
                akka.cluster.sharding {
                  number-of-shards = %d
                  use-lease = "ringfence.coordination.lease"
                  lease-retry-interval = 200 ms
                  retry-interval = 200 ms
                }
                ringfence.coordination.lease {
                  heartbeat-timeout = %d s
                  heartbeat-interval = 500 ms
                }
                """
                        .formatted(SHARDS, timeout.toSeconds());
        TestMember service = LeaseNode.service(settings).join(node);
        ActorSystem<Void> system = service.system();
        ClusterSharding.get(system)
                .init(
                        Entity.of(JOBS, context -> entity(context.getEntityId(), probe.getRef()))
                                .withStopMessage("stop")
                                .withRole("service"));
        return service;
    }

    /** The service whose actor has sent the report. */
    private TestMember sender(Report report) {
        return services.stream().filter(s -> s.system() == report.at()).findFirst().orElseThrow();
    }

    private static Behavior<String> entity(String id, ActorRef<Report> to) {
        return Behaviors.setup(
                context -> {
                    ActorSystem<?> here = context.getSystem();
                    EntryId token = FencingTokens.get(here).of(leaseOf(id)).orElseThrow();
                    to.tell(new Report(here, true, token));
                    return Behaviors.receive(String.class)
                            .onMessageEquals("stop", Behaviors::stopped)
                            .onMessageEquals("work", Behaviors::same)
                            .onSignal(
                                    PostStop.class,
                                    stopped -> {
                                        to.tell(new Report(here, false, token));
                                        return Behaviors.same();
                                    })
                            .build();
                });
    }

    private static void work(TestMember from, String entity) {
        ClusterSharding.get(from.system()).entityRefFor(JOBS, entity).tell("work");
    }

    private TestMember other(TestMember than) {
        return services.stream().filter(s -> s != than).findFirst().orElseThrow();
    }

    private Report beginsWithin(Duration time) {
        List<Report> heard = probe.fishForMessage(time, ShardingLeaseTest::untilItBegins);
        return heard.get(heard.size() - 1);
    }

    /** Retries, because Akka may lose a message to a shard's old location. */
    private Report beginsAfterWork(TestMember from, String entity) {
        return probe.awaitAssert(
                TIMEOUT,
                () -> {
                    work(from, entity);
                    return beginsWithin(Duration.ofSeconds(1));
                });
    }

    private static FishingOutcome untilItBegins(Report word) {
        return word.begins() ? FishingOutcomes.complete() : FishingOutcomes.continueAndIgnore();
    }

    private EntryId anotherTakes(String entity) {
        return ((Granted) node.write(new Acquire(leaseOf(entity), "another", LONG.toMillis())))
                .token();
    }

    @Test
    @DisplayName(
            "a shard whose node leaves releases its lease, and moves without waiting"
                    + " for its expiry")
    void aShardMovesWithItsLease() {
        startServices(LONG);
        Report first = beginsAfterWork(services.get(0), A);
        TestMember next = other(sender(first));
        sender(first).leave();
        Report second = beginsAfterWork(next, A);
        assertThat(second.at()).isSameAs(next.system());
        assertThat(second.token()).isGreaterThan(first.token());
    }

    @Test
    @DisplayName("a shard whose node is downed moves when its lease has expired")
    void aShardOutlivesItsNode() {
        startServices(SHORT);
        Report first = beginsAfterWork(services.get(0), A);
        TestMember next = other(sender(first));
        sender(first).crash();
        node.down(sender(first));
        node.await(() -> assertThat(node.members()).hasSize(2));
        Report second = beginsAfterWork(next, A);
        assertThat(second.at()).isSameAs(next.system());
        assertThat(second.token()).isGreaterThan(first.token());
    }

    @Test
    @DisplayName(
            "a shard does not start while another has its lease, and does when it is released or"
                    + " expires")
    void aShardWaitsForAReleaseOrAnExpiry() {
        EntryId released = anotherTakes(A);
        EntryId expiring = anotherTakes(C);
        startServices(LONG);
        beginsAfterWork(services.get(0), B);

        work(services.get(0), A);
        work(services.get(0), C);
        probe.expectNoMessage(Duration.ofSeconds(1));

        assertThat(node.write(new Release(leaseOf(A), released))).isEqualTo(new Released(released));
        assertThat(beginsAfterWork(services.get(0), A).token()).isGreaterThan(released);

        Renew briefly = new Renew(leaseOf(C), expiring, OptionalLong.of(500));
        assertThat(node.write(briefly)).isInstanceOf(Granted.class);
        assertThat(beginsAfterWork(services.get(0), C).token()).isGreaterThan(expiring);
    }
}
