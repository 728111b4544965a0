package io.ringfence;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;

/**
 * Ports for servers that a test starts later. A port that the operating system has chosen can be
 * given to another socket in the meantime, so these ports lie below the ephemeral range. Each JVM
 * reserves blocks of its own, by listening on a block's first port.
 */
public final class TestPorts {
    private static final int FIRST = 9_000;
    private static final int END = 13_000;
    private static final int BLOCK = 100;

    /** A stopped node needs its port again, so a port comes round only after this many blocks. */
    private static final int BLOCKS = 8;

    private static final List<ServerSocket> RESERVATIONS = new ArrayList<>();

    private static int next;

    private TestPorts() {}

    public static synchronized int free() {
        for (int tried = 0; tried < BLOCKS * BLOCK; tried++) {
            if (next / BLOCK == RESERVATIONS.size()) RESERVATIONS.add(reserveBlock());
            int port = RESERVATIONS.get(next / BLOCK).getLocalPort() + next % BLOCK;
            next = (next + 1) % (BLOCKS * BLOCK);
            if (isFree(port)) return port;
        }
        throw new IllegalStateException("no free port in the blocks of " + RESERVATIONS);
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = listen(port)) {
            return socket.isBound();
        } catch (IOException taken) {
            return false;
        }
    }

    private static ServerSocket reserveBlock() {
        IOException last = null;
        for (int port = FIRST; port < END; port += BLOCK) {
            try {
                return listen(port);
            } catch (IOException taken) {
                last = taken;
            }
        }
        throw new UncheckedIOException("no free block of ports from " + FIRST, last);
    }

    private static ServerSocket listen(int port) throws IOException {
        return new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
    }
}
