package io.ringfence;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.slf4j.LoggerFactory;

/** A TCP proxy on loopback, whose connections a test can delay, stall, close or reset. */
public final class TcpProxy implements AutoCloseable {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
    private static final int CHUNK_BYTES = 64 * 1024;

    /** Far more than is sent during any test's delay. */
    private static final int BYTES_IN_FLIGHT = 16 << 20;

    /** The faults between a client and the server. By default there are none. */
    public interface Route {
        /** Waits until data or a new connection, sent at that time, may pass. */
        default void awaitPassage(long sentNanos) throws InterruptedException {}

        /** Whether the route accepts a new connection. The route may reset the connection later. */
        default boolean admit(Connection connection) {
            return true;
        }
    }

    private final ServerSocket listener;
    private final int serverPort;
    private final List<Connection> connections = new CopyOnWriteArrayList<>();

    /** Listens on any port, and forwards everything. */
    public TcpProxy(int serverPort) {
        this(0, serverPort, client -> Optional.of(new Route() {}));
    }

    /**
     * @param routes the route of a client's address; the connections of other clients are reset
     */
    public TcpProxy(int port, int serverPort, Function<InetAddress, Optional<Route>> routes) {
        this.serverPort = serverPort;
        try {
            this.listener = new ServerSocket(port, 50, LOOPBACK);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        daemon(() -> accept(routes));
    }

    private void accept(Function<InetAddress, Optional<Route>> routes) throws IOException {
        while (!listener.isClosed()) {
            Connection connection = new Connection(listener.accept());
            connections.add(connection);
            // A concurrent close may have missed this connection.
            if (listener.isClosed()) connection.close();
            daemon(() -> connection.run(routes.apply(connection.client.getInetAddress())));
        }
    }

    public int port() {
        return listener.getLocalPort();
    }

    public int serverPort() {
        return serverPort;
    }

    /** The settings of a node that listens behind the proxy, and advertises the proxy's address. */
    public Config nodeSettings() {
        return ConfigFactory.parseString(
                """
                akka.remote.artery {
                  canonical { hostname = 127.0.0.1, port = %d }
                  bind { hostname = 127.0.0.1, port = %d }
                }
                """
                        .formatted(port(), serverPort));
    }

    /** The connection that was opened last. */
    public Connection newest() {
        return connections.stream().reduce((first, second) -> second).orElseThrow();
    }

    /** The open connections on which the client has not sent data yet. */
    public List<Connection> idleConnections() {
        return connections.stream().filter(Connection::isIdle).toList();
    }

    /** Makes the server unreachable. */
    @Override
    public void close() {
        end(listener);
        connections.forEach(Connection::close);
    }

    /** A chunk without bytes marks the end: a graceful close, or else a broken connection. */
    private record Chunk(byte[] bytes, long sentNanos, boolean broken) {}

    /** One connection through the proxy. */
    public final class Connection {
        private final Socket client;
        private final Socket server = new Socket();
        private final AtomicLong bytesLeft = new AtomicLong(Long.MAX_VALUE);
        private volatile boolean closedByClient;

        private Connection(Socket client) {
            this.client = client;
        }

        /**
         * Forwards that many further bytes of the client, and then nothing in either direction. To
         * the server, the client seems paused: the connection stays open, whatever the client does.
         */
        public Connection stallAfter(long bytes) {
            bytesLeft.set(bytes);
            return this;
        }

        public boolean isStalled() {
            return bytesLeft.get() <= 0;
        }

        public boolean isClosedByClient() {
            return closedByClient;
        }

        public boolean isClosed() {
            return client.isClosed();
        }

        private boolean isIdle() {
            return server.isConnected() && !closedByClient && bytesLeft.get() == Long.MAX_VALUE;
        }

        /** Closes both ends gracefully, as a firewall might. */
        public synchronized void close() {
            connections.remove(this);
            end(client);
            end(server);
        }

        /** Closes both ends with a TCP reset. */
        public synchronized void reset() {
            for (Socket socket : List.of(client, server)) {
                boolean open = socket.isConnected() && !socket.isClosed();
                if (open) end(() -> socket.setSoLinger(true, 0));
            }
            close();
        }

        private void run(Optional<Route> known) throws IOException, InterruptedException {
            try {
                if (known.isEmpty()) return;
                Route route = known.get();
                route.awaitPassage(System.nanoTime());
                server.connect(new InetSocketAddress(LOOPBACK, serverPort));
                if (!route.admit(this)) return;
                Thread back = daemon(() -> copy(server, client, route, false));
                copy(client, server, route, true);
                back.join();
                close();
            } finally {
                reset();
            }
        }

        /** Reads ahead of the writes, so that a delay does not limit the throughput. */
        private void copy(Socket from, Socket to, Route route, boolean ofClient)
                throws InterruptedException {
            BlockingQueue<Chunk> inFlight = new LinkedBlockingQueue<>();
            Semaphore room = new Semaphore(BYTES_IN_FLIGHT);
            Thread writer = daemon(() -> write(inFlight, room, to, route));
            boolean broken = true;
            try {
                InputStream in = from.getInputStream();
                byte[] bytes = new byte[CHUNK_BYTES];
                for (int count = in.read(bytes); count >= 0; count = in.read(bytes)) {
                    long sentNanos = System.nanoTime();
                    long left = ofClient ? bytesLeft.getAndAdd(-count) : bytesLeft.get();
                    if (left <= 0) continue;
                    int passed = (int) (ofClient ? Math.min(count, left) : count);
                    room.acquire(passed);
                    inFlight.add(new Chunk(Arrays.copyOf(bytes, passed), sentNanos, false));
                }
                broken = false;
            } catch (IOException e) {
                logClosed(e);
            }
            if (ofClient) closedByClient = true;
            inFlight.add(new Chunk(new byte[0], 0, broken));
            writer.join();
        }

        private void write(BlockingQueue<Chunk> inFlight, Semaphore room, Socket to, Route route)
                throws InterruptedException {
            try {
                to.setTcpNoDelay(true);
                Chunk chunk = inFlight.take();
                for (; chunk.bytes().length > 0; chunk = inFlight.take()) {
                    route.awaitPassage(chunk.sentNanos());
                    to.getOutputStream().write(chunk.bytes());
                    room.release(chunk.bytes().length);
                }
                if (isStalled()) return;
                // A graceful close instead of a reset would be a different fault.
                if (chunk.broken()) reset();
                else to.shutdownOutput();
            } catch (IOException e) {
                reset();
                // The reader must not wait for room forever.
                room.release(BYTES_IN_FLIGHT);
            }
        }
    }

    private static void end(Closeable socket) {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private interface Job {
        void run() throws IOException, InterruptedException;
    }

    /** Runs the job until it finishes or its socket closes. */
    private static Thread daemon(Job job) {
        Thread thread = new Thread(() -> runToTheEnd(job), "tcp-proxy");
        thread.setDaemon(true);
        thread.start();
        return thread;
    }

    private static void runToTheEnd(Job job) {
        try {
            job.run();
        } catch (IOException e) {
            logClosed(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Tests break connections on purpose, and both ends notice it. */
    private static void logClosed(IOException cause) {
        LoggerFactory.getLogger(TcpProxy.class).debug("a socket was closed", cause);
    }
}
