package io.ringfence.api.internal;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import io.ringfence.api.Consistency;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.wire.ClientWire;
import io.ringfence.api.internal.wire.Operation;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a service does when one node reports that another node's process has exited. */
class SuspectedNodeTest {
    private final HostingMember member = HostingMember.start();
    private final TestProbe<ClientWire.ToNode> gateway = member.gateway();
    private ActorRef<ClientWire.ToService> service;

    @BeforeEach
    void connect() {
        service = member.connecting().replyTo();
        service.tell(new ClientWire.Connected(gateway.getRef(), true, HostingMember.CLAIMS));
    }

    @AfterEach
    void stop() {
        member.close();
    }

    /** Reports the exit, and returns the sender of the liveness check. Skips reconnects. */
    private ActorRef<ClientWire.ToService> suspect() {
        service.tell(new ClientWire.ProcessEnded(member.address()));
        ClientWire.Connect question = member.connecting();
        while (question.acceptsNotifications()) question = member.connecting();
        return question.replyTo();
    }

    @Test
    void aCommandAtAnUnresponsiveSuspectIsUnknown() {
        CompletableFuture<Outcome<Payload>> write = member.ask(HostingMember.COMMAND);
        gateway.expectMessageClass(ClientWire.Request.class);
        suspect();
        assertThat(write.join())
                .isEqualTo(
                        new Outcome.Unknown<>(
                                "the process of the node that had the request has ended"));
    }

    @Test
    void aSuspectThatIsAliveCompletesItsRequests() {
        CompletableFuture<Outcome<Payload>> write = member.ask(HostingMember.COMMAND);
        long id = gateway.expectMessageClass(ClientWire.Request.class).id();
        suspect().tell(new ClientWire.Connected(gateway.getRef(), false, HostingMember.CLAIMS));
        // The next request goes to that node again.
        member.ask(HostingMember.COMMAND);
        gateway.expectMessageClass(ClientWire.Request.class);
        Outcome<Payload> done = new Outcome.Done<>(Payload.EMPTY, EntryId.of(3, 7));
        service.tell(new ClientWire.Response(id, done));
        assertThat(write.join()).isEqualTo(done);
    }

    @Test
    void aReadGoesToTheNextNodeAtOnce() {
        member.ask(new Operation.Query(Payload.EMPTY, Consistency.LINEARIZABLE));
        long id = gateway.expectMessageClass(ClientWire.Request.class).id();
        ActorRef<ClientWire.ToService> answer = suspect();
        // A message that the node sent before it exited does not prove that it is alive.
        service.tell(new ClientWire.Connected(gateway.getRef(), true, HostingMember.CLAIMS));
        TestProbe<ClientWire.ToNode> next = member.gateway();
        answer.tell(new ClientWire.Connected(next.getRef(), false, HostingMember.CLAIMS));
        assertThat(next.expectMessageClass(ClientWire.Request.class).id()).isEqualTo(id);
        gateway.expectNoMessage(Duration.ofMillis(100));
    }

    /** A new process at that address would not know the service, and would not notify it. */
    @Test
    void anIdleServiceReconnectsToANodeThatWasReportedDead() {
        suspect().tell(new ClientWire.Connected(gateway.getRef(), true, HostingMember.CLAIMS));
        long before;
        long last = System.nanoTime();
        do {
            before = last;
            assertThat(member.connecting().acceptsNotifications()).isTrue();
            last = System.nanoTime();
            // A service without a gateway reconnects much more often.
        } while (Duration.ofNanos(last - before).toMillis() < 1_000);
    }
}
