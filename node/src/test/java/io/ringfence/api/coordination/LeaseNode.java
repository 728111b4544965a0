package io.ringfence.api.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Join;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.Group;
import io.ringfence.GroupHandle;
import io.ringfence.Ringfence;
import io.ringfence.RingfenceConfig;
import io.ringfence.TestSettings;
import io.ringfence.machines.Suite;
import io.ringfence.machines.SuiteCommand;
import io.ringfence.machines.SuiteReply;
import java.time.Duration;

/**
 * A node with a replica of a group that has leases; its journal is in memory.
 *
 * @param group what the application hosts
 */
record LeaseNode(ActorSystem<Void> system, GroupHandle<SuiteCommand, SuiteReply> group)
        implements AutoCloseable {
    /** Starts the only node of a cluster and its group. The settings override the common ones. */
    static LeaseNode alone(String settings) {
        LeaseNode node = start("r1", settings, "r1");
        join(node.system, node.system);
        return node;
    }

    /** Starts a node that has yet to join a cluster. */
    static LeaseNode start(String replica, String settings, String... voters) {
        String all =
                """
                ringfence.replica = %1$s
                ringfence.snapshot-store = ${akka.persistence.no-snapshot-store}
                ringfence.journals.registry.%1$s = ${akka.persistence.journal.inmem}
                ringfence.chunk-store.provider = io.ringfence.persistence.MemoryChunks
                ringfence.chunk-store.disk = lease-%1$s
                """
                        .formatted(replica);
        Config config =
                RingfenceConfig.load(
                        ConfigFactory.parseString(all + settings)
                                .withFallback(TestSettings.REPLICA));
        ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "lease", config);
        Group<Suite.State, SuiteCommand, SuiteReply> group =
                Group.of("registry", Suite.machine()).withVoters(voters);
        return new LeaseNode(system, Ringfence.get(system).init(group));
    }

    /** Starts a service without a replica, which has yet to join a cluster. */
    static ActorSystem<Void> service(String settings) {
        String all =
                """
                akka.coordinated-shutdown.run-by-actor-system-terminate = off
                akka.coordinated-shutdown.run-by-jvm-shutdown-hook = off
                """;
        Config config =
                ConfigFactory.parseString(all + settings)
                        .withFallback(TestSettings.service("service"));
        return ActorSystem.create(Behaviors.empty(), "lease", config);
    }

    static void join(ActorSystem<?> system, ActorSystem<?> seed) {
        Cluster.get(system).manager().tell(Join.create(Cluster.get(seed).selfMember().address()));
    }

    /** Waits until exactly that many are up. Before, a crashed node may be half of the cluster. */
    void awaitMembers(int count) {
        TestProbe.create(system)
                .awaitAssert(
                        Duration.ofSeconds(60),
                        () ->
                                assertThat(Cluster.get(system).state().getMembers())
                                        .hasSize(count)
                                        .allMatch(m -> m.status().equals(MemberStatus.up())));
    }

    /** Crashes the node, without leaving the cluster. */
    @Override
    public void close() {
        end(system);
    }

    static void end(ActorSystem<?> system) {
        system.terminate();
        system.getWhenTerminated().toCompletableFuture().join();
    }
}
