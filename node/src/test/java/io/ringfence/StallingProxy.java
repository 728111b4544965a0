package io.ringfence;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.LoggerFactory;

/**
 * A TCP proxy on loopback. To the server, a stalled connection is a client that is paused: it stays
 * open, whatever the client does. To the client, it is a silent server.
 */
final class StallingProxy implements AutoCloseable {
    private final InetAddress loopback = InetAddress.getLoopbackAddress();
    private final ServerSocket listener = new ServerSocket(0, 50, loopback);
    private final List<Link> links = new CopyOnWriteArrayList<>();

    /** One connection. */
    static final class Link {
        private final Socket client;
        private final Socket server;
        private final AtomicLong bytesLeft = new AtomicLong(Long.MAX_VALUE);
        private volatile boolean closedByClient;

        private Link(Socket client, Socket server) {
            this.client = client;
            this.server = server;
        }

        /** Forwards that many further bytes of the client, and then nothing in either direction. */
        Link stallAfter(long bytes) {
            bytesLeft.set(bytes);
            return this;
        }

        boolean isStalled() {
            return bytesLeft.get() <= 0;
        }

        boolean isClosedByClient() {
            return closedByClient;
        }

        private void forward(Socket from, Socket to, boolean ofClient) throws IOException {
            byte[] buffer = new byte[8_192];
            try {
                InputStream in = from.getInputStream();
                for (int read = in.read(buffer); read > 0; read = in.read(buffer)) {
                    long left = ofClient ? bytesLeft.getAndAdd(-read) : bytesLeft.get();
                    int passed = (int) (ofClient ? Math.min(read, left) : read);
                    if (left > 0) to.getOutputStream().write(buffer, 0, passed);
                }
            } finally {
                if (ofClient) closedByClient = true;
                if (bytesLeft.get() > 0) to.close();
            }
        }
    }

    private interface Io {
        void run() throws IOException;
    }

    StallingProxy(int serverPort) throws IOException {
        untilClosed(
                () -> {
                    while (true) {
                        Link link = new Link(listener.accept(), new Socket(loopback, serverPort));
                        link.client.setTcpNoDelay(true);
                        link.server.setTcpNoDelay(true);
                        links.add(link);
                        untilClosed(() -> link.forward(link.client, link.server, true));
                        untilClosed(() -> link.forward(link.server, link.client, false));
                    }
                });
    }

    private static void untilClosed(Io work) {
        Thread thread =
                new Thread(
                        () -> {
                            try {
                                work.run();
                            } catch (IOException e) {
                                LoggerFactory.getLogger(StallingProxy.class).debug("closed", e);
                            }
                        });
        thread.setDaemon(true);
        thread.start();
    }

    int port() {
        return listener.getLocalPort();
    }

    /** The connection that was opened last. */
    Link newest() {
        return links.get(links.size() - 1);
    }

    @Override
    public void close() throws IOException {
        listener.close();
        for (Link each : links) {
            each.client.close();
            each.server.close();
        }
    }
}
