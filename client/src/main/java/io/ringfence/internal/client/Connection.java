package io.ringfence.internal.client;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.StandardSocketOptions;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/**
 * A connection to a node, for one request at a time. It ends when the thread that waits for it is
 * interrupted, or when any thread closes it.
 */
final class Connection implements AutoCloseable {
    private static final Duration CONNECT_MAX = Duration.ofSeconds(3);
    private static final int PORT = 80;
    private static final int TLS_PORT = 443;

    /** So much always has room in the system's buffer, and leaves at once. */
    private static final int ROOM_BYTES = 4096;

    private final URI node;
    private final SocketChannel channel;
    private final boolean byProxy;
    private final Socket socket;
    private final InputStream in;
    private final OutputStream out;
    private volatile long endNanos;

    private Connection(URI node, SocketChannel channel, boolean byProxy, Socket socket)
            throws IOException {
        this.node = node;
        this.channel = channel;
        this.byProxy = byProxy;
        this.socket = socket;
        this.in = new BufferedInputStream(new TimedInput(socket.getInputStream()));
        this.out = socket.getOutputStream();
    }

    /**
     * @param tls for https addresses; empty for that of the JVM
     * @throws SSLHandshakeException when one of the two does not trust the other
     * @throws ConnectException when there is no connection for another reason
     */
    static Connection open(URI node, Optional<SSLContext> tls, long endNanos)
            throws ConnectException, SSLHandshakeException {
        SocketChannel channel = null;
        try {
            channel = SocketChannel.open();
            channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
            return connected(node, tls, channel, endNanos);
        } catch (IOException | RuntimeException e) {
            close(channel);
            if (e instanceof SSLHandshakeException untrusted) throw untrusted;
            ConnectException failure = new ConnectException(e.getMessage());
            failure.initCause(e);
            throw failure;
        }
    }

    private static Connection connected(
            URI node, Optional<SSLContext> tls, SocketChannel channel, long endNanos)
            throws IOException {
        boolean secure = node.getScheme().equals("https");
        int port = node.getPort() >= 0 ? node.getPort() : secure ? TLS_PORT : PORT;
        Optional<InetSocketAddress> proxy = proxy(node);
        Socket plain = channel.socket();
        int millis = (int) Math.min(CONNECT_MAX.toMillis(), leftMillis(endNanos));
        plain.connect(
                proxy.isPresent()
                        ? address(proxy.get().getHostString(), proxy.get().getPort())
                        : address(node.getHost(), port),
                millis);
        if (!secure) return new Connection(node, channel, proxy.isPresent(), plain);
        plain.setSoTimeout(millis);
        if (proxy.isPresent()) tunnel(plain, node.getHost() + ":" + port);
        return new Connection(node, channel, false, secured(plain, node.getHost(), port, tls));
    }

    private static InetSocketAddress address(String host, int port) throws UnknownHostException {
        return new InetSocketAddress(InetAddress.getByName(host), port);
    }

    /** As the JVM's settings name it. */
    private static Optional<InetSocketAddress> proxy(URI node) {
        ProxySelector selector = ProxySelector.getDefault();
        if (selector == null) return Optional.empty();
        return selector.select(node).stream()
                .filter(each -> each.type() == Proxy.Type.HTTP)
                .map(each -> (InetSocketAddress) each.address())
                .findFirst();
    }

    private static void tunnel(Socket proxy, String to) throws IOException {
        String request = "CONNECT " + to + " HTTP/1.1\r\nHost: " + to + "\r\n\r\n";
        proxy.getOutputStream().write(request.getBytes(StandardCharsets.ISO_8859_1));
        int status = new ResponseReader(proxy.getInputStream()).status();
        if (status != HttpResponse.OK) {
            throw new IOException("the proxy does not connect to " + to + ": status " + status);
        }
    }

    private static Socket secured(Socket plain, String host, int port, Optional<SSLContext> tls)
            throws IOException {
        SSLSocket secured =
                (SSLSocket)
                        tls.orElseGet(Connection::ofTheJvm)
                                .getSocketFactory()
                                .createSocket(plain, host, port, true);
        SSLParameters parameters = secured.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        secured.setSSLParameters(parameters);
        secured.startHandshake();
        return secured;
    }

    private static SSLContext ofTheJvm() {
        try {
            return SSLContext.getDefault();
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("this JVM has no TLS", e);
        }
    }

    private static long leftMillis(long endNanos) {
        return Math.max(1, TimeUnit.NANOSECONDS.toMillis(endNanos - System.nanoTime()));
    }

    /** Sends a request, and waits for the head of its answer. */
    ResponseReader send(HttpRequest request, long until) throws IOException {
        endNanos = until;
        byte[] message = request.message(node, byProxy);
        if (message.length <= ROOM_BYTES) out.write(message);
        else writeInTime(message);
        return new ResponseReader(in);
    }

    /** A write has no timeout of its own, and a node that is stopped reads nothing. */
    private void writeInTime(byte[] message) throws IOException {
        CompletableFuture<Void> written = new CompletableFuture<>();
        written.orTimeout(leftMillis(endNanos), TimeUnit.MILLISECONDS)
                .whenComplete(
                        (done, late) -> {
                            if (late != null) close();
                        });
        try {
            out.write(message);
        } catch (IOException e) {
            if (written.isCompletedExceptionally()) throw tooLate();
            throw e;
        } finally {
            written.complete(null);
        }
    }

    /** Later reads fail after that moment, and can be repeated. */
    void readUntil(long until) {
        endNanos = until;
    }

    /** Whether the node has ended it since the last answer, or said what nobody asked for. */
    boolean isOver() {
        try {
            channel.configureBlocking(false);
            int read = channel.read(ByteBuffer.allocate(1));
            channel.configureBlocking(true);
            return read != 0;
        } catch (IOException e) {
            return true;
        }
    }

    @Override
    public void close() {
        close(channel);
    }

    /** The way that ends a wait of another thread, which TLS would wait for. */
    private static void close(SocketChannel channel) {
        if (channel == null) return;
        try {
            channel.close();
        } catch (IOException e) {
            throw new IllegalStateException("a connection cannot be closed", e);
        }
    }

    private static SocketTimeoutException tooLate() {
        return new SocketTimeoutException("request timed out");
    }

    /** Ends at the deadline, however slowly bytes arrive. */
    private final class TimedInput extends InputStream {
        private final InputStream from;

        TimedInput(InputStream from) {
            this.from = from;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] to, int offset, int length) throws IOException {
            long left = TimeUnit.NANOSECONDS.toMillis(endNanos - System.nanoTime());
            if (left <= 0) throw tooLate();
            try {
                socket.setSoTimeout((int) Math.min(left, Integer.MAX_VALUE));
                return from.read(to, offset, length);
            } catch (SocketTimeoutException e) {
                throw tooLate();
            }
        }
    }
}
