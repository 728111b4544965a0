package io.ringfence.multijvm.harness;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Ports for nodes. They lie below the ephemeral range, and below the ports of embedded databases
 * and the demo, so that no other process takes a node's port while the node is down.
 */
public final class Ports {
    private static final int FIRST = 13_000;
    private static final int LAST = 19_000;
    private static int next = ThreadLocalRandom.current().nextInt(FIRST, LAST);

    private Ports() {}

    /** An unused port that this JVM has not handed out before. */
    public static synchronized int free() {
        for (int tried = FIRST; tried < LAST; tried++) {
            next = next + 1 < LAST ? next + 1 : FIRST;
            if (isFree(next)) return next;
        }
        throw new IllegalStateException("no free port from " + FIRST + " to " + LAST);
    }

    /** The first of that many consecutive free ports. */
    public static synchronized int freeInARow(int count) {
        int first = free();
        for (int port = first; port < first + count; port++) {
            if (!isFree(port)) return freeInARow(count);
        }
        next = first + count;
        return first;
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket()) {
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
