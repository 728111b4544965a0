package io.ringfence.multijvm.security;

import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.ringfence.http.internal.tls.Tls;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;

/** Sends invalid data to a port. Its connections stay open until it is closed. */
final class Garbage implements AutoCloseable {
    enum Kind {
        /** No data at all. */
        SILENCE,
        NOISE,
        /** The first half of a TLS ClientHello, and then nothing. */
        HALF_A_HANDSHAKE,
        /** A TLS record that exceeds the maximum length. */
        HUGE_RECORD,
        /** A TLS record that the JDK waits for, but that does not fit in Akka's buffer. */
        LONG_RECORD,
        HTTP_REQUEST,
        /** A plaintext Artery frame of two gigabytes, sent for as long as the peer reads. */
        HUGE_FRAME,
        /**
         * A plaintext Artery frame with a negative length, which would be read in an endless loop.
         */
        NEGATIVE_FRAME
    }

    private static final int MANY = 32 << 20;
    private static final int PIECE = 1 << 16;
    private static final byte[] FRAME = {'A', 'K', 'K', 'A', 1, -1, -1, -1, 0x7f};
    private static final byte[] NEGATIVE = {'A', 'K', 'K', 'A', 1, -4, -1, -1, -1, 0, 0, 0, 0};
    private static final byte[] RECORD = {0x16, 3, 3, -1, -1};
    private static final byte[] LONG = {0x16, 3, 3, 0x60, 0};
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private final Random random;
    private final List<Socket> open = new ArrayList<>();

    Garbage(long seed) {
        this.random = new Random(seed);
    }

    /**
     * Returns how many bytes the peer accepted before it closed the connection, or the data ran
     * out.
     */
    int send(Kind kind, int port) throws IOException {
        return switch (kind) {
            case SILENCE -> send(port, new byte[0], 0);
            case NOISE -> send(port, new byte[0], 4 * PIECE);
            case HALF_A_HANDSHAKE -> send(port, halfAHandshake(), 0);
            case HUGE_RECORD -> send(port, RECORD, MANY);
            case LONG_RECORD -> send(port, LONG, MANY);
            case HTTP_REQUEST -> send(port, request(), 0);
            case HUGE_FRAME -> send(port, FRAME, MANY);
            case NEGATIVE_FRAME -> send(port, NEGATIVE, 0);
        };
    }

    private int send(int port, byte[] first, int more) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        open.add(socket);
        OutputStream out = socket.getOutputStream();
        // A write has no timeout of its own; it ends when the socket is closed.
        return assertTimeoutPreemptively(
                LIMIT,
                () -> write(out, first, more),
                "port " + port + " neither reads nor closes the connection");
    }

    private int write(OutputStream out, byte[] first, int more) {
        int taken = 0;
        try {
            out.write(first);
            taken += first.length;
            byte[] piece = new byte[PIECE];
            for (int sent = 0; sent < more; sent += PIECE) {
                random.nextBytes(piece);
                out.write(piece);
                taken += PIECE;
            }
        } catch (IOException e) {
            // The peer is expected to close the connection.
            return taken;
        }
        return taken;
    }

    private static byte[] request() {
        return "GET /v1/status HTTP/1.1\r\nHost: x\r\n\r\n".getBytes(StandardCharsets.US_ASCII);
    }

    private static byte[] halfAHandshake() throws SSLException {
        SSLEngine engine = Tls.context(Optional.empty(), Optional.empty()).createSSLEngine();
        engine.setUseClientMode(true);
        engine.beginHandshake();
        ByteBuffer hello = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
        engine.wrap(ByteBuffer.allocate(0), hello);
        return Arrays.copyOf(hello.array(), hello.position() / 2);
    }

    @Override
    public void close() throws IOException {
        for (Socket socket : open) socket.close();
    }
}
