package io.ringfence.api.internal;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Join;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.client.ClientActor;
import io.ringfence.api.internal.client.KnownGroups;
import io.ringfence.api.internal.client.Requester;
import io.ringfence.api.internal.client.WaitingBytes;
import io.ringfence.api.internal.wire.ClientWire;
import io.ringfence.api.internal.wire.Operation;
import io.ringfence.machines.Registry;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.identity.GroupIdentity;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A cluster member with a service on it. The test plays the group's gateway. */
final class HostingMember implements AutoCloseable {
    static final Operation COMMAND = new Operation.Command(Payload.EMPTY);
    private static final String GROUP = "g";
    static final List<ClientWire.Claim> CLAIMS =
            List.of(new ClientWire.Claim(GROUP, GroupIdentity.NONE));

    /** Stops at once, without leaving its cluster. */
    private static final Config MEMBER =
            ConfigFactory.parseString(
                            """
                            akka {
                              actor.provider = cluster
                              cluster.roles = [ringfence]
                              remote.artery.canonical { hostname = 127.0.0.1, port = 0 }
                              remote.artery.advanced.shutdown-flush-timeout = 50ms
                              coordinated-shutdown.run-by-actor-system-terminate = off
                            }
                            """)
                    .withFallback(ConfigFactory.load());

    private final ActorTestKit kit;
    private final TestProbe<ClientWire.ToNode> asked;
    private final Requester<?, ?> service;

    private HostingMember(Config config) {
        this.kit = ActorTestKit.create(config);
        this.asked = kit.createTestProbe();
        Cluster cluster = Cluster.get(kit.system());
        cluster.manager().tell(Join.create(cluster.selfMember().address()));
        kit.system()
                .systemActorOf(
                        Behaviors.<Void>setup(
                                group -> {
                                    group.spawn(
                                            Behaviors.monitor(
                                                    ClientWire.ToNode.class,
                                                    asked.getRef(),
                                                    Behaviors.ignore()),
                                            "door");
                                    return Behaviors.empty();
                                }),
                        "ringfence-" + GROUP,
                        Props.empty());
        this.service =
                ClientActor.start(
                        kit.system(), "service", GROUP, Registry.codec(), 0, WaitingBytes::ofGroup);
    }

    static HostingMember start() {
        return new HostingMember(MEMBER);
    }

    /** Starts a member that stays {@code Joining}. */
    static HostingMember startJoining() {
        Config waits = ConfigFactory.parseString("akka.cluster.min-nr-of-members = 2");
        return new HostingMember(waits.withFallback(MEMBER));
    }

    String address() {
        return Cluster.get(kit.system()).selfMember().address().toString();
    }

    KnownGroups knownGroups() {
        return KnownGroups.of(kit.system());
    }

    /** The service's next handshake. */
    ClientWire.Connect connecting() {
        return asked.expectMessageClass(ClientWire.Connect.class);
    }

    /** A gateway that the test can announce to the service. */
    TestProbe<ClientWire.ToNode> gateway() {
        return kit.createTestProbe();
    }

    CompletableFuture<Outcome<Payload>> ask(Operation operation) {
        return service.send(operation, Duration.ofDays(1)).toCompletableFuture();
    }

    @Override
    public void close() {
        kit.shutdownTestKit();
    }
}
