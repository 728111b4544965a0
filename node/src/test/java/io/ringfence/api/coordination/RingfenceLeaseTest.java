package io.ringfence.api.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.ExtendedActorSystem;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.typed.ClusterSingleton;
import akka.cluster.typed.SingletonActor;
import akka.coordination.lease.LeaseSettings;
import akka.coordination.lease.javadsl.Lease;
import akka.coordination.lease.javadsl.LeaseProvider;
import com.typesafe.config.ConfigFactory;
import io.ringfence.Disk;
import io.ringfence.api.RingfenceClient;
import io.ringfence.machines.Registry;
import io.ringfence.protocol.EntryId;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Akka leases on a node that hosts the group that stores them. */
class RingfenceLeaseTest {
    private static final String PATH = "ringfence.coordination.lease";
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static final String USED =
            """
            akka.cluster.singleton { use-lease = "%s", lease-retry-interval = 100 ms }
            # The first operation also waits for the node to start.
            ringfence.coordination.lease.lease-operation-timeout = 50 s
            """
                    .formatted(PATH);

    private LeaseNode node;
    private ActorSystem<Void> system;

    @BeforeEach
    void start() {
        node = LeaseNode.alone(Disk.empty(), USED);
        system = node.system();
    }

    @AfterEach
    void stop() {
        node.close();
    }

    /** Reports its token when it starts. */
    private static Behavior<String> singleton(ActorRef<Optional<EntryId>> to) {
        return Behaviors.setup(
                context -> {
                    to.tell(FencingTokens.get(context.getSystem()).ofSingleton("jobs"));
                    return Behaviors.receiveMessage(m -> Behaviors.stopped());
                });
    }

    private static boolean result(CompletionStage<Boolean> stage) throws Exception {
        return stage.toCompletableFuture().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    @Test
    @DisplayName(
            "a singleton has a lease of the group whose leader is a singleton itself, and a token")
    void theLeaderWaitsForNoLease() {
        TestProbe<Optional<EntryId>> probe = TestProbe.create(system);
        ClusterSingleton.get(system)
                .init(SingletonActor.of(singleton(probe.getRef()), "jobs").withStopMessage("stop"));
        Optional<EntryId> token = probe.receiveMessage(TIMEOUT);
        assertThat(token).isPresent();
        assertThat(FencingTokens.get(system).ofSingleton("jobs")).isEqualTo(token);
        assertThat(FencingTokens.get(system).ofSingleton("others")).isEmpty();
    }

    @Test
    @DisplayName("Akka's LeaseProvider gives the lease, and with it the token")
    void akkaGivesTheLease() throws Exception {
        Lease a = LeaseProvider.get(system).getLease("jobs", PATH, "a");
        Lease b = LeaseProvider.get(system).getLease("jobs", PATH, "b");
        assertThat(result(a.acquire())).isTrue();
        assertThat(result(b.acquire())).isFalse();
        assertThat(a.checkLease()).isTrue();
        assertThat(b.checkLease()).isFalse();
        Optional<EntryId> token = ((RingfenceLease) a).token();
        assertThat(token).isPresent().isEqualTo(FencingTokens.get(system).of("jobs"));
        assertThat(result(a.release())).isTrue();
        assertThat(result(b.acquire())).isTrue();
        assertThat(((RingfenceLease) b).token().orElseThrow()).isGreaterThan(token.orElseThrow());
    }

    @Test
    void leasesWorkBesideAClientWithTheRegistryCodec() throws Exception {
        RingfenceClient.get(system).group("registry", Registry.codec());
        Lease lease = LeaseProvider.get(system).getLease("beside", PATH, "a");
        assertThat(result(lease.acquire())).isTrue();
    }

    @Test
    void aMachineWithoutLeasesIsRejected() {
        LeaseSettings settings =
                LeaseSettings.apply(
                        ConfigFactory.parseString("machine = registry")
                                .withFallback(system.settings().config().getConfig(PATH)),
                        "jobs",
                        "a");
        ExtendedActorSystem classic = (ExtendedActorSystem) Adapter.toClassic(system);
        assertThatThrownBy(() -> new RingfenceLease(settings, classic))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("it must be suite");
    }
}
