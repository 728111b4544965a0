package io.ringfence.api.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.BootstrapSetup;
import akka.actor.setup.ActorSystemSetup;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.typed.Cluster;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.Gate;
import io.ringfence.TestSettings;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Akka's Split Brain Resolver, with its lease in a group that runs in another cluster. */
@Tag("ci")
class LeaseMajorityTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Config RESOLVER =
            ConfigFactory.parseString(
                    """
                    akka.actor.provider = cluster
                    akka.coordinated-shutdown.run-by-jvm-shutdown-hook = off
                    # To terminate the actor system is to crash: it says no farewell.
                    akka.coordinated-shutdown.run-by-actor-system-terminate = off
                    akka.cluster {
                      jmx.enabled = off
                      downing-provider-class = "akka.cluster.sbr.SplitBrainResolverProvider"
                      split-brain-resolver {
                        active-strategy = lease-majority
                        stable-after = 1 s
                        lease-majority {
                          lease-implementation = "ringfence.coordination.lease"
                          acquire-lease-delay-for-minority = 0 s
                        }
                      }
                    }
                    """);

    private final LeaseNode group = LeaseNode.alone("");
    private final List<Gate> gates = List.of(Gate.open(), Gate.open());
    private final ActorSystem<Void> a = start(gates.get(0));
    private final ActorSystem<Void> b = start(gates.get(1));

    /** The group stays reachable during a partition, because it is in another cluster. */
    private ActorSystem<Void> start(Gate gate) {
        Config config =
                RESOLVER.withFallback(gate.settings())
                        .withFallback(TestSettings.QUICK_CLUSTER)
                        .withFallback(ConfigFactory.load());
        ActorSystemSetup setup =
                ActorSystemSetup.create(
                        BootstrapSetup.create(config), LeaseGroupSetup.of(group.group()::submit));
        return ActorSystem.create(Behaviors.empty(), "app", setup);
    }

    @AfterEach
    void stop() {
        LeaseNode.end(a);
        LeaseNode.end(b);
        gates.forEach(Gate::close);
        group.close();
    }

    @BeforeEach
    void join() {
        LeaseNode.join(a, a);
        LeaseNode.join(b, a);
        awaitMembers(a, 2);
        awaitMembers(b, 2);
        assertThat(hasTheLease(a) || hasTheLease(b)).isFalse();
    }

    private static boolean hasTheLease(ActorSystem<?> system) {
        return FencingTokens.get(system).of("app-akka-sbr").isPresent();
    }

    private static void awaitMembers(ActorSystem<?> system, int count) {
        TestProbe.create(system)
                .awaitAssert(
                        TIMEOUT,
                        () -> {
                            Cluster cluster = Cluster.get(system);
                            assertThat(cluster.isTerminated()).isFalse();
                            assertThat(cluster.state().getMembers()).hasSize(count);
                            assertThat(cluster.state().getUnreachable()).isEmpty();
                            return null;
                        });
    }

    @Test
    @DisplayName("with lease-majority the half that has the lease continues without the other")
    void theHalfWithTheLeaseSurvives() {
        LeaseNode.end(b);
        awaitMembers(a, 1);
        assertThat(hasTheLease(a)).isTrue();
    }

    @Test
    @DisplayName("with lease-majority a partition downs the half that does not get the lease")
    void theHalfWithoutTheLeaseIsDowned() {
        CompletableFuture<?> endOfA = a.getWhenTerminated().toCompletableFuture();
        CompletableFuture<?> endOfB = b.getWhenTerminated().toCompletableFuture();
        gates.forEach(Gate::close);
        // Both halves request the lease, and either may win.
        assertThat(CompletableFuture.anyOf(endOfA, endOfB)).succeedsWithin(TIMEOUT);
        ActorSystem<Void> left = endOfA.isDone() ? b : a;
        awaitMembers(left, 1);
        assertThat(hasTheLease(left)).isTrue();
    }
}
