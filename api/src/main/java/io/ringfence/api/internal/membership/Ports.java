package io.ringfence.api.internal.membership;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;

/** Probes the port of a node that is not a reachable member. The methods block. */
public final class Ports {
    private static final int CONNECT_MILLIS = 300;
    private static final int CLOSE_MILLIS = 1_000;

    private Ports() {}

    /** Whether a process listens at the address. */
    public static boolean isListening(String host, int port) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(host, port), CONNECT_MILLIS);
            return true;
        } catch (SocketException e) {
            return isReset(e);
        } catch (IOException e) {
            return false;
        }
    }

    /**
     * Whether the process at the address is paused. The operating system accepts a connection for
     * it, but only a running process closes its side. A message could not detect this, because Akka
     * drops messages from a node that it has removed.
     */
    public static boolean isPaused(String host, int port) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(host, port), CONNECT_MILLIS);
            socket.setSoTimeout(CLOSE_MILLIS);
            socket.shutdownOutput();
            socket.getInputStream().read();
            return false;
        } catch (IOException e) {
            return e instanceof SocketTimeoutException;
        }
    }

    /**
     * A process that resets a connection is listening, whereas a missing route proves nothing. Java
     * has no distinct exception for either, so this checks the message.
     */
    static boolean isReset(SocketException e) {
        return String.valueOf(e.getMessage()).contains("reset");
    }
}
