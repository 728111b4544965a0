package io.ringfence.multijvm.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The test network, between two sockets. */
class NetworkTest {
    private static final int AT_MOST_MILLIS = 20_000;
    private static final Duration DELAY = Duration.ofMillis(300);
    private static final Duration SHORT = Duration.ofMillis(200);

    private Network network;
    private ServerSocket listener;
    private Socket caller;
    private Socket called;

    @BeforeEach
    void connect() throws IOException {
        Node r1 = new Node("r1", Path.of("target"));
        Node r2 = new Node("r2", Path.of("target"));
        network = new Network(List.of(r1, r2));
        InetAddress here = InetAddress.getLoopbackAddress();
        listener = new ServerSocket(network.portOf("r2"), 50, here);
        listener.setSoTimeout(AT_MOST_MILLIS);
        caller = new Socket();
        caller.bind(new InetSocketAddress(network.sourceOf("r1"), 0));
        caller.connect(new InetSocketAddress(here, r2.port()));
        called = listener.accept();
        caller.setSoTimeout(AT_MOST_MILLIS);
        called.setSoTimeout(AT_MOST_MILLIS);
    }

    @AfterEach
    void close() throws IOException {
        caller.close();
        called.close();
        listener.close();
        network.close();
    }

    @Test
    @DisplayName("a healthy link passes data in both directions of a connection")
    void aHealthyLinkPassesData() throws IOException {
        assertPasses();
        called.getOutputStream().write(7);
        assertThat(caller.getInputStream().read()).isEqualTo(7);
    }

    @Test
    @DisplayName("a delayed link delivers everything in order, and nothing early")
    void aDelayKeepsTheOrder() throws IOException {
        network.link("r1", "r2").set(new Link.State.Delayed(DELAY, SHORT));
        long[] sent = new long[50];
        for (int i = 0; i < sent.length; i++) {
            sent[i] = System.nanoTime();
            caller.getOutputStream().write(i);
        }
        for (int i = 0; i < sent.length; i++) {
            assertThat(called.getInputStream().read()).isEqualTo(i);
            long took = System.nanoTime() - sent[i];
            assertThat(Duration.ofNanos(took)).isGreaterThanOrEqualTo(DELAY);
        }
    }

    @Test
    @DisplayName("a delay applies to each byte, and does not accumulate")
    void aDelayDoesNotLimitThroughput() throws IOException {
        network.link("r1", "r2").set(new Link.State.Delayed(DELAY, Duration.ZERO));
        byte[] much = new byte[8 << 20];
        long began = System.nanoTime();
        CompletableFuture<Void> writing = CompletableFuture.runAsync(() -> write(much));
        byte[] read = called.getInputStream().readNBytes(much.length);
        writing.join();
        assertThat(read).hasSameSizeAs(much);
        int piecesOneAfterAnother = much.length / (64 * 1024);
        assertThat(Duration.ofNanos(System.nanoTime() - began))
                .isLessThan(DELAY.multipliedBy(piecesOneAfterAnother / 2));
    }

    private void write(byte[] bytes) {
        try {
            caller.getOutputStream().write(bytes);
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    @DisplayName("a delay in one direction does not affect the other")
    void directionsAreDelayedIndependently() throws IOException {
        network.link("r2", "r1").set(new Link.State.Delayed(Duration.ofDays(1), Duration.ZERO));
        assertPasses();
    }

    @Test
    @DisplayName("both ends see a connection reset, and a new connection is accepted")
    void aResetIsSeenByBothEnds() throws IOException {
        network.link("r1", "r2").set(new Link.State.Resetting(Duration.ofMillis(20), 7));
        assertEnds(caller);
        assertEnds(called);
        network.heal();
        connectAnew();
        assertPasses();
    }

    @Test
    @DisplayName("a healed link resets no more connections")
    void resetsStopWhenTheLinkHeals() throws IOException {
        Duration mean = Duration.ofMillis(20);
        network.link("r1", "r2").set(new Link.State.Resetting(mean, 7));
        assertEnds(caller);
        network.heal();
        connectAnew();
        assertSilentFor(mean.multipliedBy(20));
        assertPasses();
    }

    @Test
    @DisplayName("a cut link closes connections, and accepts new ones once healed")
    void aCutEndsConnections() throws IOException {
        network.between("r1", "r2", Link.State.CUT);
        assertEnds(caller);
        assertEnds(called);
        network.heal();
        connectAnew();
        assertPasses();
    }

    @Test
    @DisplayName("a black hole holds data back, and delivers it once healed")
    void aBlackHoleHoldsBack() throws IOException {
        network.isolate("r2", Link.State.BLACK_HOLE);
        caller.getOutputStream().write(1);
        assertSilentFor(SHORT);
        network.heal();
        assertThat(called.getInputStream().read()).isEqualTo(1);
        assertPasses();
    }

    @Test
    @DisplayName("a flapping link is periodically a black hole, until it is healed")
    void aFlappingLinkAlternates() throws IOException {
        Duration hole = Duration.ofDays(1);
        network.link("r1", "r2").set(new Link.State.Flapping(SHORT, hole));
        assertSilentFor(SHORT.multipliedBy(2));
        caller.getOutputStream().write(1);
        assertSilentFor(SHORT);
        network.heal();
        assertThat(called.getInputStream().read()).isEqualTo(1);
    }

    @Test
    @DisplayName("a flapping link holds data back only for the rest of the black hole")
    void aFlappingLinkDeliversWhatItHeldBack() {
        Link.State state = new Link.State.Flapping(Duration.ofNanos(3), Duration.ofNanos(10));
        assertThat(List.of(0L, 2L, 3L, 12L, 13L, 15L, 16L))
                .map(age -> state.holdNanos(new Link.Passage(0, age, 0)))
                .containsExactly(0L, 0L, 10L, 1L, 0L, 0L, 10L);
    }

    private void assertPasses() throws IOException {
        caller.getOutputStream().write(42);
        assertThat(called.getInputStream().read()).isEqualTo(42);
    }

    private void assertSilentFor(Duration time) throws IOException {
        called.setSoTimeout((int) time.toMillis());
        InputStream in = called.getInputStream();
        assertThatThrownBy(in::read).isInstanceOf(SocketTimeoutException.class);
        called.setSoTimeout(AT_MOST_MILLIS);
    }

    private static void assertEnds(Socket socket) {
        assertThatThrownBy(() -> readToTheEnd(socket)).isInstanceOf(SocketException.class);
    }

    private static void readToTheEnd(Socket socket) throws IOException {
        socket.getInputStream().read();
    }

    private void connectAnew() throws IOException {
        InetSocketAddress there = (InetSocketAddress) caller.getRemoteSocketAddress();
        caller.close();
        called.close();
        caller = new Socket();
        caller.bind(new InetSocketAddress(network.sourceOf("r1"), 0));
        caller.connect(there);
        caller.setSoTimeout(AT_MOST_MILLIS);
        called = listener.accept();
        called.setSoTimeout(AT_MOST_MILLIS);
    }
}
