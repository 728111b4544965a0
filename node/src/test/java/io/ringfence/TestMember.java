package io.ringfence;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.Address;
import akka.actor.BootstrapSetup;
import akka.actor.CoordinatedShutdown;
import akka.actor.setup.ActorSystemSetup;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Down;
import akka.cluster.typed.Join;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.api.Outcome;
import io.ringfence.internal.node.runtime.HostPort;
import java.time.Duration;
import java.util.Collection;
import java.util.concurrent.CompletionStage;
import java.util.stream.StreamSupport;

/** A member of a cluster in this JVM, with or without a replica. It starts outside any cluster. */
public class TestMember implements AutoCloseable {
    /** The timeout for every wait. */
    public static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final ActorSystem<Void> system;

    public TestMember(Config config) {
        this(ActorSystemSetup.create(BootstrapSetup.create(config)));
    }

    public TestMember(ActorSystemSetup setup) {
        system = ActorSystem.create(Behaviors.empty(), "test", setup);
    }

    /** Starts a member without a replica, which has Ringfence's settings for Akka. */
    public static TestMember service() {
        return new TestMember(TestSettings.service("service"));
    }

    /** Starts a member of an application's own cluster, which has Akka's defaults. */
    public static TestMember application(Config over) {
        String settings =
                """
                akka.actor.provider = cluster
                akka.remote.artery.canonical { hostname = 127.0.0.1, port = 0 }
                akka.coordinated-shutdown.run-by-actor-system-terminate = off
                """;
        return new TestMember(
                over.withFallback(ConfigFactory.parseString(settings))
                        .withFallback(TestSettings.QUICK_CLUSTER)
                        .withFallback(ConfigFactory.load()));
    }

    /** The configuration of a member whose replica of that group is stored on the disk. */
    public static Config config(String group, String replica, Disk disk, Config over) {
        String settings =
                """
                ringfence {
                  replica = %1$s
                  replica-restart { min-backoff = 20 ms, max-backoff = 100 ms }
                  snapshot-store = ${akka.persistence.no-snapshot-store}
                  retention.akka-snapshot-size = 0
                  chunk-store { provider = io.ringfence.persistence.MemoryChunks, disk = "%2$s" }
                }
                """
                        .formatted(replica, disk.name());
        return RingfenceConfig.load(
                over.withFallback(ConfigFactory.parseString(settings))
                        .withFallback(disk.journal(group, replica))
                        .withFallback(TestSettings.REPLICA));
    }

    /** The result of a request that must be done. */
    public static <T> T done(CompletionStage<Outcome<T>> request) {
        return request.toCompletableFuture().join().orElseThrow();
    }

    public ActorSystem<Void> system() {
        return system;
    }

    /** This member in its own view of the cluster. */
    public Member self() {
        return Cluster.get(system).selfMember();
    }

    public Iterable<Member> members() {
        return Cluster.get(system).state().getMembers();
    }

    public HostPort address() {
        Address address = self().address();
        return new HostPort(address.getHost().orElseThrow(), address.getPort().orElseThrow());
    }

    /** Joins the cluster of that member. A member that joins itself bootstraps a cluster. */
    public TestMember join(TestMember seed) {
        Cluster.get(system).manager().tell(Join.create(seed.self().address()));
        return this;
    }

    /** The number of members that this one sees as up. */
    public long membersUp() {
        return StreamSupport.stream(members().spliterator(), false)
                .filter(member -> member.status().equals(MemberStatus.up()))
                .count();
    }

    /** Waits until this member sees that many members as up. */
    public void awaitMembersUp(int count) {
        await(() -> assertThat(membersUp()).isEqualTo(count));
    }

    /** Waits until that many members are unreachable. */
    public void awaitUnreachable(int count) {
        await(() -> assertThat(Cluster.get(system).state().getUnreachable()).hasSize(count));
    }

    /** Waits until the assertion passes. */
    public void await(Runnable assertion) {
        Eventually.await(assertion);
    }

    /** Waits until the actor system has terminated. */
    public void awaitEnd() {
        assertThat(system.getWhenTerminated()).succeedsWithin(TIMEOUT);
    }

    /** Downs that member. */
    public void down(TestMember other) {
        Cluster.get(system).manager().tell(new Down(other.self().address()));
    }

    /** Leaves the cluster gracefully, and stops. */
    public void leave() {
        CoordinatedShutdown.get(system).runAll(CoordinatedShutdown.clusterLeavingReason());
        awaitEnd();
    }

    /** Terminates the actor system. For a node with a replica this is a crash. */
    public void crash() {
        system.terminate();
        awaitEnd();
    }

    @Override
    public void close() {
        crash();
    }

    /** Crashes all of them at the same time. */
    public static void closeAll(Collection<? extends TestMember> members) {
        members.forEach(member -> member.system().terminate());
        members.forEach(TestMember::awaitEnd);
    }
}
