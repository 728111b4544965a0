package io.ringfence;

import static io.ringfence.TestNode.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Join;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.ringfence.api.Outcome;
import io.ringfence.outbox.Outbox;
import io.ringfence.outbox.OutboxStatus;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.SteadyTime;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** A node of {@link Alarms} in this JVM. */
final class AlarmNode implements AutoCloseable {
    final Alarms machine = new Alarms();
    final MeterRegistry meters = new SimpleMeterRegistry();
    final GroupHandle<Alarms.Command, Alarms.Counts> group;
    private final String replica;
    private final Disk disk;
    final ActorSystem<Void> system;

    private AlarmNode(String replica, Disk disk, String settings, String... voters) {
        this.replica = replica;
        this.disk = disk;
        Config config = TestNode.config(replica, disk, ConfigFactory.parseString(settings));
        system = ActorSystem.create(Behaviors.empty(), "test", config);
        group =
                Ringfence.get(system)
                        .metrics(meters)
                        .init(Group.of("counter", machine).withVoters(voters));
    }

    /** A group of one, which serves. */
    static AlarmNode alone(Disk disk, String settings) {
        AlarmNode node = new AlarmNode("r1", disk, settings, "r1");
        node.join(node);
        node.counts();
        return node;
    }

    /** A group of three, in which the first node leads. */
    static List<AlarmNode> three(UnaryOperator<String> settingsOf) {
        List<AlarmNode> nodes =
                Stream.of("r1", "r2", "r3")
                        .map(r -> new AlarmNode(r, disk(), settingsOf.apply(r), "r1", "r2", "r3"))
                        .toList();
        nodes.forEach(node -> node.join(nodes.get(0)));
        nodes.get(0).counts();
        nodes.get(0).lead();
        nodes.get(0)
                .await(
                        () ->
                                assertThat(nodes.get(0).status().rules().orElseThrow().format())
                                        .isEqualTo(SteadyTime.FORMAT));
        return nodes;
    }

    /** Stops this node of three, and starts another one on its disk. */
    AlarmNode restart(String settings, AlarmNode seed) {
        close();
        AlarmNode next = new AlarmNode(replica, disk, settings, "r1", "r2", "r3");
        next.join(seed);
        return next;
    }

    static Disk disk() {
        return Disk.empty();
    }

    private void join(AlarmNode seed) {
        Cluster.get(system)
                .manager()
                .tell(Join.create(Cluster.get(seed.system).selfMember().address()));
    }

    static <T> T done(CompletionStage<Outcome<T>> request) {
        return request.toCompletableFuture().join().orElseThrow();
    }

    /** Returns the first entry of its epoch. */
    EntryId lead() {
        return done(group.transfer(replica, TIMEOUT));
    }

    Outcome<Alarms.Counts> submit(Alarms.Command command) {
        return group.submit(command, TIMEOUT).toCompletableFuture().join();
    }

    void write(Alarms.Command command) {
        submit(command).orElseThrow();
    }

    Alarms.Counts counts() {
        return done(group.query(new Alarms.Read(), TIMEOUT));
    }

    Registration deliver(Outbox<String, Alarms.Command> outbox) {
        return group.deliver(machine, outbox);
    }

    ReplicaStatus status() {
        return group.status().toCompletableFuture().join();
    }

    /** As the leader sees it. */
    OutboxStatus outbox(String name) {
        List<OutboxStatus> all = done(group.outboxes(TIMEOUT));
        assertThat(all).extracting(OutboxStatus::name).contains(name);
        return all.stream().filter(each -> each.name().equals(name)).findFirst().orElseThrow();
    }

    void awaitDelivered(String name) {
        await(() -> assertThat(outbox(name).events()).isZero());
    }

    void awaitStopped(String name, String cause) {
        await(() -> assertThat(outbox(name).stopped()).contains(cause));
    }

    double gauge(String name, String outbox) {
        return meters.get(name).tag("outbox", outbox).gauge().value();
    }

    void await(Runnable assertion) {
        TestProbe.create(system)
                .awaitAssert(
                        TIMEOUT.multipliedBy(2),
                        Duration.ofMillis(20),
                        () -> {
                            assertion.run();
                            return null;
                        });
    }

    static void closeAll(List<AlarmNode> nodes) {
        nodes.forEach(node -> node.system.terminate());
        nodes.forEach(AlarmNode::close);
    }

    @Override
    public void close() {
        system.terminate();
        system.getWhenTerminated().toCompletableFuture().join();
    }
}
