package io.ringfence.internal.replica.peers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.ActorIdentity;
import akka.actor.ActorRef;
import akka.actor.ExtendedActorSystem;
import akka.actor.Identify;
import akka.actor.Props;
import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.javadsl.Adapter;
import akka.cluster.ClusterEvent;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import com.typesafe.config.ConfigFactory;
import io.ringfence.internal.node.membership.ClusterStates;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Events about the processes of other members, which this test simulates with sockets. */
class ProcessProbesTest {
    private final ActorTestKit kit =
            ActorTestKit.create(
                    "test",
                    ConfigFactory.parseString(
                                    """
                                    akka.actor.provider = cluster
                                    akka.remote.artery.canonical { hostname = 127.0.0.1, port = 0 }
                                    akka.cluster.jmx.multi-mbeans-in-same-jvm = on
                                    """)
                            .withFallback(ConfigFactory.load()));
    private final TestProbe<Object> told = kit.createTestProbe(Object.class);
    private ActorRef probes;

    @BeforeEach
    void start() {
        ExtendedActorSystem system = (ExtendedActorSystem) Adapter.toClassic(kit.system());
        ActorRef listener = Adapter.toClassic(told.getRef());
        system.eventStream().subscribe(listener, ProcessProbes.Ended.class);
        system.eventStream().subscribe(listener, ProcessProbes.Returned.class);
        probes = system.systemActorOf(Props.create(ProcessProbes.class), "probes");
    }

    @AfterEach
    void stop() {
        kit.shutdownTestKit();
    }

    private static ServerSocket listen(int port) throws IOException {
        ServerSocket listener = new ServerSocket();
        listener.setReuseAddress(true);
        listener.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        return listener;
    }

    private Member joins(int port, int number) {
        Member member = ClusterStates.member(port, number, MemberStatus.joining(), "r2");
        tell(new ClusterEvent.MemberJoined(member));
        return member;
    }

    private void isRemoved(Member member) {
        Member removed = member.copy(MemberStatus.removed());
        tell(new ClusterEvent.MemberRemoved(removed, MemberStatus.down()));
    }

    /** Returns once the actor has handled the event. */
    private void tell(ClusterEvent.MemberEvent event) {
        ActorRef self = Adapter.toClassic(told.getRef());
        probes.tell(event, self);
        probes.tell(new Identify("heard"), self);
        told.expectMessageClass(ActorIdentity.class);
    }

    /** A member whose process was running, and has exited. */
    private Member ended(ServerSocket listener, int number) throws IOException {
        Member member = joins(listener.getLocalPort(), number);
        Socket line = listener.accept();
        listener.close();
        line.close();
        told.expectMessage(new ProcessProbes.Ended(member));
        assertThat(isGone(member)).isTrue();
        return member;
    }

    private boolean isGone(Member member) {
        return ReachabilityState.of(kit.system()).isGone(member.address().toString());
    }

    @Test
    void anExitAndAReturnArePublished() throws IOException {
        ServerSocket listener = listen(0);
        Member member = ended(listener, 1);
        try (ServerSocket again = listen(listener.getLocalPort());
                Socket line = again.accept()) {
            told.expectMessage(new ProcessProbes.Returned(member));
            assertThat(isGone(member)).isFalse();
            assertThat(line.isConnected()).isTrue();
        }
    }

    @Test
    void groupsLearnOfAnExitAtOnceWhenDowningIsDelayed() throws IOException {
        ReachabilityState reachability = ReachabilityState.of(kit.system());
        reachability.delayDowning(Duration.ofHours(1));

        String address = ended(listen(0), 1).address().toString();

        assertThat(reachability.isGoneForDowning(address)).isFalse();
        reachability.delayDowning(Duration.ZERO);
        assertThat(reachability.isGoneForDowning(address)).isTrue();
    }

    @Test
    void aLaterNodeAtTheSameAddressIsAnotherProcess() throws IOException {
        ServerSocket listener = listen(0);
        ended(listener, 1);
        ServerSocket next = listen(listener.getLocalPort());
        told.expectMessageClass(ProcessProbes.Returned.class);
        try (Socket ofTheFirst = next.accept()) {
            // It joins before the removal of the first one is known.
            ended(next, 2);
            assertIsReset(ofTheFirst);
        }
    }

    @Test
    void theRemovalOfAnEarlierNodeLeavesTheProbeOfTheNext() throws IOException {
        ServerSocket listener = listen(0);
        Member first = joins(listener.getLocalPort(), 1);
        try (Socket ofTheFirst = listener.accept()) {
            Member second = joins(listener.getLocalPort(), 2);
            Socket line = listener.accept();
            isRemoved(first);
            assertIsReset(ofTheFirst);
            listener.close();
            line.close();
            told.expectMessage(new ProcessProbes.Ended(second));
        }
    }

    @Test
    void aNodeThatWasRemovedIsNotProbedAnyMore() throws IOException {
        try (ServerSocket listener = listen(0)) {
            Member member = joins(listener.getLocalPort(), 1);
            try (Socket line = listener.accept()) {
                isRemoved(member);
                assertIsReset(line);
            }
        }
        // The next event is about another member.
        Member gone = ended(listen(0), 2);
        isRemoved(gone);
        assertThat(isGone(gone)).isFalse();
    }

    /** As Akka does with the connection of an actor that has stopped. */
    private static void assertIsReset(Socket line) {
        assertThatThrownBy(() -> line.getInputStream().read()).isInstanceOf(SocketException.class);
    }
}
