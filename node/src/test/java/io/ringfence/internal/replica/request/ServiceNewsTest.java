package io.ringfence.internal.replica.request;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.eventstream.EventStream;
import akka.cluster.Member;
import akka.cluster.typed.Cluster;
import com.typesafe.config.ConfigFactory;
import io.ringfence.RingfenceConfig;
import io.ringfence.api.internal.wire.ClientWire;
import io.ringfence.internal.replica.message.RouterMessage;
import io.ringfence.internal.replica.peers.ProcessProbes;
import io.ringfence.protocol.ServingState;
import io.ringfence.protocol.Term;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The notifications that a node sends to its connected clients. */
class ServiceNewsTest {
    private static final ServingState SERVING = new ServingState.Serving(Term.of(3));

    private final ActorTestKit kit =
            ActorTestKit.create(
                    "test",
                    RingfenceConfig.load(
                            ConfigFactory.parseString(
                                    """
                                    ringfence.replica = r1
                                    akka.remote.artery.canonical { hostname = 127.0.0.1, port = 0 }
                                    akka.cluster.jmx.enabled = off
                                    """)));
    private final TestProbe<RouterMessage> router = kit.createTestProbe();
    private final TestProbe<ClientWire.ToService> service = kit.createTestProbe();
    private final AtomicBoolean leads = new AtomicBoolean();
    private final ActorRef<ClientWire.ToNode> gateway =
            kit.spawn(
                    ClientGatewayActor.create(
                            request -> {},
                            router.getRef(),
                            self ->
                                    Optional.of(
                                            new ClientWire.Connected(
                                                    self, leads.get(), List.of()))));

    @AfterEach
    void stop() {
        kit.shutdownTestKit();
    }

    private void connect(TestProbe<ClientWire.ToService> who, boolean takesNews) {
        gateway.tell(new ClientWire.Connect(who.getRef(), takesNews));
        who.expectMessage(new ClientWire.Connected(gateway, false, List.of()));
    }

    private ActorRef<ServingState> subscriber() {
        return router.expectMessageClass(RouterMessage.SubscribeServing.class).subscriber();
    }

    @Test
    void aProcessExitIsSentToClientsThatAcceptNotifications() {
        subscriber();
        TestProbe<ClientWire.ToService> older = kit.createTestProbe();
        connect(older, false);
        connect(service, true);
        Member member = Cluster.get(kit.system()).selfMember();
        kit.system().eventStream().tell(new EventStream.Publish<>(new ProcessProbes.Ended(member)));
        service.expectMessage(new ClientWire.ProcessEnded(member.address().toString()));
        older.expectNoMessage(Duration.ofMillis(100));
    }

    @Test
    void aServingLeaderIsAnnouncedByItsOwnNode() {
        ActorRef<ServingState> told = subscriber();
        connect(service, true);
        told.tell(SERVING);
        service.expectNoMessage(Duration.ofMillis(100));
        leads.set(true);
        told.tell(SERVING);
        assertThat(service.receiveMessage())
                .isEqualTo(new ClientWire.Connected(gateway, true, List.of()));
    }
}
