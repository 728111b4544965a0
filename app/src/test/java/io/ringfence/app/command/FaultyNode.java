package io.ringfence.app.command;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** A port on loopback that fails in one of the ways in which a proxy sees a node fail. */
final class FaultyNode implements AutoCloseable {
    enum Fault {
        /** The process has exited: connections are refused. */
        EXITED,
        /** The machine is dead: attempts to connect get no response. */
        DEAD,
        /** The process hangs: the kernel accepts connections, and nothing reads them. */
        HUNG,
        /** The node is healthy, and closes the connection of any other request when it has it. */
        LOSES_RESPONSES
    }

    private static final String HEALTHY =
            "HTTP/1.1 200 OK\r\nContent-Length: 0\r\nConnection: close\r\n\r\n";

    private final ServerSocket server;
    private final List<Socket> backlog = new ArrayList<>();
    private final List<String> received = new CopyOnWriteArrayList<>();

    FaultyNode(Fault fault) throws IOException {
        server =
                new ServerSocket(
                        0, fault == Fault.DEAD ? 1 : 100, InetAddress.getLoopbackAddress());
        if (fault == Fault.EXITED) server.close();
        if (fault == Fault.DEAD) fillBacklog();
        if (fault == Fault.LOSES_RESPONSES) new Thread(this::serve, "faulty-node").start();
    }

    /** Linux drops further attempts to connect. */
    private void fillBacklog() throws IOException {
        while (true) {
            Socket socket = new Socket();
            backlog.add(socket);
            try {
                socket.connect(server.getLocalSocketAddress(), 200);
            } catch (SocketTimeoutException full) {
                return;
            }
        }
    }

    private void serve() {
        while (!server.isClosed()) {
            try (Socket socket = server.accept()) {
                var lines =
                        new BufferedReader(
                                new InputStreamReader(socket.getInputStream(), ISO_8859_1));
                List<String> head = lines.lines().takeWhile(line -> !line.isEmpty()).toList();
                if (head.get(0).startsWith("GET /health/")) {
                    socket.getOutputStream().write(HEALTHY.getBytes(ISO_8859_1));
                } else received.add(head.get(0));
            } catch (IOException e) {
                if (!server.isClosed()) received.add(e.toString());
            }
        }
    }

    int port() {
        return server.getLocalPort();
    }

    /** The first line of each request whose response was lost. */
    List<String> received() {
        return received;
    }

    @Override
    public void close() throws IOException {
        server.close();
        for (Socket socket : backlog) socket.close();
    }
}
