package io.ringfence.internal.node.validation;

import com.typesafe.config.Config;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Arrays;

/** Tells whether other machines can reach a node. Lookups block. */
public final class NodeAddress {
    static final String HOST = "akka.remote.artery.canonical.hostname";
    static final String BIND = "akka.remote.artery.bind.hostname";

    private NodeAddress() {}

    /** Whether both the canonical host and the bind host of Artery are loopback. */
    public static boolean isLoopback(Config akkaSettings) {
        String bind = akkaSettings.getString(BIND);
        return (bind.isEmpty() || isLoopback(bind)) && isLoopback(akkaSettings.getString(HOST));
    }

    /**
     * Whether all addresses of the host are loopback. A name that does not resolve is not, and
     * neither is the empty name. Akka's {@code <getHostAddress>} and {@code <getHostName>} stand
     * for the address of the machine.
     */
    public static boolean isLoopback(String host) {
        try {
            if (host.startsWith("<")) return InetAddress.getLocalHost().isLoopbackAddress();
            return !host.isEmpty()
                    && Arrays.stream(InetAddress.getAllByName(host))
                            .allMatch(InetAddress::isLoopbackAddress);
        } catch (UnknownHostException e) {
            return false;
        }
    }
}
