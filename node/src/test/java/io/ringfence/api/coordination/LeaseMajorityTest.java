package io.ringfence.api.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.BootstrapSetup;
import akka.actor.setup.ActorSystemSetup;
import akka.cluster.typed.Cluster;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.Disk;
import io.ringfence.TcpProxy;
import io.ringfence.TestMember;
import io.ringfence.TestPorts;
import io.ringfence.TestSettings;
import io.ringfence.machines.ListLeases;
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
                    # The resolver downs its own node if it gets no answer about the lease.
                    ringfence.coordination.lease.lease-operation-timeout = 30 s
                    akka.cluster {
                      jmx.enabled = off
                      downing-provider-class = "akka.cluster.sbr.SplitBrainResolverProvider"
                      split-brain-resolver {
                        active-strategy = lease-majority
                        stable-after = 1 s
                        # A busy machine may delay the decision by more than the 4 s of Akka.
                        down-all-when-unstable = off
                        lease-majority {
                          lease-implementation = "ringfence.coordination.lease"
                          acquire-lease-delay-for-minority = 0 s
                        }
                      }
                    }
                    """);

    private final LeaseNode group = LeaseNode.alone(Disk.empty(), "");
    private final List<TcpProxy> proxies =
            List.of(new TcpProxy(TestPorts.free()), new TcpProxy(TestPorts.free()));
    private final TestMember a = start(proxies.get(0));
    private final TestMember b = start(proxies.get(1));

    /** The group stays reachable during a partition, because it is in another cluster. */
    private TestMember start(TcpProxy proxy) {
        Config config =
                RESOLVER.withFallback(proxy.nodeSettings())
                        .withFallback(TestSettings.QUICK_CLUSTER)
                        .withFallback(ConfigFactory.load());
        ActorSystemSetup setup =
                ActorSystemSetup.create(
                        BootstrapSetup.create(config), LeaseGroupSetup.of(group.group()::submit));
        return new TestMember(setup);
    }

    @AfterEach
    void stop() {
        a.crash();
        b.crash();
        proxies.forEach(TcpProxy::close);
        group.close();
    }

    @BeforeEach
    void join() {
        a.join(a).awaitMembersUp(1);
        b.join(a);
        // The resolver downs its own node if the group grants the lease too late.
        group.query(new ListLeases("", "", 1));
        // The resolver of a member that is still joining decides nothing.
        a.awaitMembersUp(2);
        b.awaitMembersUp(2);
        awaitMembers(a, 2);
        awaitMembers(b, 2);
        assertThat(hasTheLease(a) || hasTheLease(b)).isFalse();
    }

    private static boolean hasTheLease(TestMember member) {
        return FencingTokens.get(member.system()).of("test-akka-sbr").isPresent();
    }

    private static void awaitMembers(TestMember member, int count) {
        member.await(
                () -> {
                    Cluster cluster = Cluster.get(member.system());
                    assertThat(cluster.isTerminated()).isFalse();
                    assertThat(cluster.state().getMembers()).hasSize(count);
                    assertThat(cluster.state().getUnreachable()).isEmpty();
                });
    }

    @Test
    @DisplayName("with lease-majority the half that has the lease continues without the other")
    void theHalfWithTheLeaseSurvives() {
        b.crash();
        awaitMembers(a, 1);
        assertThat(hasTheLease(a)).isTrue();
    }

    @Test
    @DisplayName("with lease-majority a partition downs the half that does not get the lease")
    void theHalfWithoutTheLeaseIsDowned() {
        CompletableFuture<?> endOfA = a.system().getWhenTerminated().toCompletableFuture();
        CompletableFuture<?> endOfB = b.system().getWhenTerminated().toCompletableFuture();
        proxies.forEach(TcpProxy::close);
        // Both halves request the lease, and either may win.
        assertThat(CompletableFuture.anyOf(endOfA, endOfB)).succeedsWithin(TIMEOUT);
        TestMember left = endOfA.isDone() ? b : a;
        awaitMembers(left, 1);
        assertThat(hasTheLease(left)).isTrue();
    }
}
