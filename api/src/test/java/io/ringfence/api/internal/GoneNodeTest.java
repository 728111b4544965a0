package io.ringfence.api.internal;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.wire.ClientWire;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Which gateways a service uses while nodes stop or join. */
class GoneNodeTest {
    @Test
    void aLateMessageFromATerminatedGatewayIsIgnored() {
        try (HostingMember member = HostingMember.start()) {
            TestProbe<ClientWire.ToNode> first = member.gateway();
            TestProbe<ClientWire.ToNode> second = member.gateway();
            ClientWire.Connected here =
                    new ClientWire.Connected(first.getRef(), true, HostingMember.CLAIMS);
            ActorRef<ClientWire.ToService> service = member.connecting().replyTo();
            service.tell(here);
            CompletableFuture<Outcome<Payload>> lost = member.ask(HostingMember.COMMAND);
            first.expectMessageClass(ClientWire.Request.class);
            first.stop();
            // The service has noticed.
            assertThat(lost.join()).isInstanceOf(Outcome.Unknown.class);
            CompletableFuture<Outcome<Payload>> outcome = member.ask(HostingMember.COMMAND);
            service.tell(here);
            service.tell(new ClientWire.Connected(second.getRef(), true, HostingMember.CLAIMS));

            long id = second.expectMessageClass(ClientWire.Request.class).id();
            Outcome<Payload> done = new Outcome.Done<>(Payload.EMPTY, EntryId.of(3, 7));
            service.tell(new ClientWire.Response(id, done));
            assertThat(outcome.join()).isEqualTo(done);
        }
    }

    /** No node becomes {@code Up} while another is unreachable and not downed. */
    @Test
    void aJoiningNodeIsUsedToo() {
        try (HostingMember member = HostingMember.startJoining()) {
            TestProbe<ClientWire.ToNode> gateway = member.gateway();
            member.connecting()
                    .replyTo()
                    .tell(new ClientWire.Connected(gateway.getRef(), true, HostingMember.CLAIMS));
            member.ask(HostingMember.COMMAND);
            gateway.expectMessageClass(ClientWire.Request.class);
        }
    }
}
