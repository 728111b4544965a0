package io.ringfence;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A TCP proxy in front of a node, at the address that the other nodes know. It can close
 * connections that never carried data, as a firewall might.
 */
public final class Gate implements AutoCloseable {
    private final ServerSocket listener;
    private final int behind;
    private final Set<Connection> passages = ConcurrentHashMap.newKeySet();

    private Gate(ServerSocket listener, int behind) {
        this.listener = listener;
        this.behind = behind;
    }

    /** Opens a gate for a node that will start with its {@link #settings}. */
    public static Gate open() {
        try {
            ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
            Gate gate = new Gate(listener, TestPorts.free());
            daemon(gate::accept);
            return gate;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The settings with which the node advertises the gate's address. */
    public Config settings() {
        String settings =
                """
                akka.remote.artery {
                  canonical { hostname = 127.0.0.1, port = %d }
                  bind { hostname = 127.0.0.1, port = %d }
                }
                """
                        .formatted(listener.getLocalPort(), behind);
        return ConfigFactory.parseString(settings);
    }

    /** The open connections that have not carried data yet. */
    List<Connection> idleConnections() {
        return passages.stream().filter(passage -> !passage.spoken).toList();
    }

    private void accept() throws IOException {
        while (!listener.isClosed()) {
            Socket caller = listener.accept();
            daemon(() -> pass(caller));
        }
    }

    private void pass(Socket caller) throws IOException {
        try (caller;
                Socket called = new Socket(InetAddress.getLoopbackAddress(), behind)) {
            Connection passage = new Connection(caller);
            passages.add(passage);
            try {
                daemon(() -> called.getInputStream().transferTo(caller.getOutputStream()));
                passage.copy(called.getOutputStream());
            } finally {
                passages.remove(passage);
            }
        }
    }

    /** One connection through the gate. */
    static final class Connection {
        private final Socket caller;
        private volatile boolean spoken;

        private Connection(Socket caller) {
            this.caller = caller;
        }

        void end() {
            try {
                caller.close();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        private void copy(OutputStream out) throws IOException {
            InputStream in = caller.getInputStream();
            byte[] bytes = new byte[64 * 1024];
            for (int count = in.read(bytes); count >= 0; count = in.read(bytes)) {
                spoken = true;
                out.write(bytes, 0, count);
            }
        }
    }

    private interface Job {
        void run() throws IOException;
    }

    private static void daemon(Job job) {
        Thread thread = new Thread(() -> runToTheEnd(job), "gate");
        thread.setDaemon(true);
        thread.start();
    }

    /** The copy ends when either side closes the connection. */
    private static void runToTheEnd(Job job) {
        try {
            job.run();
        } catch (IOException e) {
            Thread.currentThread().setName("gate, ended: " + e.getMessage());
        }
    }

    /** Makes the node unreachable. */
    @Override
    public void close() {
        try {
            listener.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        passages.forEach(Connection::end);
    }
}
