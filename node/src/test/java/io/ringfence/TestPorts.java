package io.ringfence;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;

/**
 * Ports for servers that a test starts later. A port that the operating system has chosen can be
 * given to another socket in the meantime, so these ports lie below the ephemeral range. Each JVM
 * reserves a block of its own, by listening on the block's first port.
 */
public final class TestPorts {
    private static final int FIRST = 9_000;
    private static final int END = 13_000;
    private static final int BLOCK = 100;
    private static final ServerSocket RESERVATION = reserveBlock();

    private static int offset;

    private TestPorts() {}

    public static synchronized int free() {
        for (int tried = 1; tried < BLOCK; tried++) {
            offset = offset % (BLOCK - 1) + 1;
            int port = RESERVATION.getLocalPort() + offset;
            if (isFree(port)) return port;
        }
        throw new IllegalStateException("no free port after " + RESERVATION.getLocalPort());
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
