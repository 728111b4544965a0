package io.ringfence.app.internal.node;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;

/** Checks whether a server could bind an address. */
public final class PortProbe {
    private PortProbe() {}

    /**
     * Binds the address, but does not listen. Otherwise a client could connect and be reset, and
     * would not know the outcome of its write.
     *
     * @throws IOException if the address cannot be bound
     */
    public static void requireFree(InetSocketAddress address) throws IOException {
        try (Socket probe = new Socket()) {
            // Like a server, this ignores the closed connections of an earlier process.
            probe.setReuseAddress(true);
            probe.bind(address);
        }
    }
}
