package io.ringfence.internal.replica.peers;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.ActorRef;
import akka.actor.Address;
import akka.actor.ExtendedActorSystem;
import akka.actor.PoisonPill;
import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.javadsl.Adapter;
import com.typesafe.config.ConfigFactory;
import io.ringfence.TestPorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

class ProcessProbeTest {
    private static final ActorTestKit KIT =
            ActorTestKit.create("test", ConfigFactory.load(ConfigFactory.empty()));

    /** Far longer than a refusal takes on this machine. */
    private static final Duration SILENCE = Duration.ofMillis(300);

    private final TestProbe<Object> told = KIT.createTestProbe(Object.class);

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    private Address lineTo(int port) {
        Address address = new Address("akka", "test", "127.0.0.1", port);
        ExtendedActorSystem system = (ExtendedActorSystem) Adapter.toClassic(KIT.system());
        system.systemActorOf(
                ProcessProbe.props(address, Adapter.toClassic(told.getRef())), "line-to-" + port);
        return address;
    }

    private static ServerSocket listen(int port) throws IOException {
        ServerSocket listener = new ServerSocket();
        listener.setReuseAddress(true);
        listener.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        return listener;
    }

    /** The address of a process whose exit a probe has reported. */
    private Address exited() throws IOException {
        ServerSocket listener = listen(0);
        Address address = lineTo(listener.getLocalPort());
        Socket accepted = listener.accept();
        listener.close();
        accepted.close();
        told.expectMessage(new ProcessProbe.Gone(address));
        return address;
    }

    @Test
    void aClosedAndThenRefusedConnectionReportsAnExit() throws IOException {
        exited();
        told.expectNoMessage(SILENCE);
    }

    @Test
    void aSuccessfulReconnectReportsNothing() throws IOException {
        try (ServerSocket listener = listen(0)) {
            lineTo(listener.getLocalPort());
            for (int i = 0; i < 5; i++) listener.accept().close();
            try (Socket kept = listener.accept()) {
                told.expectNoMessage(SILENCE);
                kept.setSoTimeout(1);
            }
        }
    }

    @Test
    void aProcessThatListensAgainIsReported() throws IOException {
        Address address = exited();
        try (ServerSocket again = listen(address.getPort().orElseThrow());
                Socket line = again.accept()) {
            told.expectMessage(new ProcessProbe.Back(address));
            line.setSoTimeout(1);
        }
    }

    /** Akka stops a connection without a message if a busy node registers it too late. */
    @Test
    void aConnectionThatStopsSilentlyIsReplaced() throws IOException {
        Address address = exited();
        try (ServerSocket second = listen(address.getPort().orElseThrow());
                Socket stopped = second.accept()) {
            told.expectMessage(new ProcessProbe.Back(address));
            Adapter.toClassic(KIT.system())
                    .actorSelection("/system/IO-TCP/selectors/*/*")
                    .tell(PoisonPill.getInstance(), ActorRef.noSender());
            second.setSoTimeout(20_000);
            try (Socket next = second.accept()) {
                assertThat(next.getPort()).isNotEqualTo(stopped.getPort());
            }
        }
        told.expectMessage(new ProcessProbe.Gone(address));
    }

    /** The node may use another transport or host, so a refusal alone proves nothing. */
    @Test
    void aProbeThatNeverConnectedReportsNothing() {
        lineTo(TestPorts.free());
        told.expectNoMessage(SILENCE);
    }
}
