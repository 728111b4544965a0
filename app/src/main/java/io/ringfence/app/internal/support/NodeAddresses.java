package io.ringfence.app.internal.support;

import io.ringfence.internal.client.Nodes;
import java.net.URI;
import java.util.regex.Pattern;

/** Checks an address that a node has named, before a command sends the token there. */
public final class NodeAddresses {
    private static final Pattern LOOPBACK =
            Pattern.compile("(?i)localhost|127(\\.\\d+){3}|\\[(0*:)+0*1]");

    private NodeAddresses() {}

    /**
     * @throws IllegalArgumentException if the address is invalid, or if the token would lose TLS,
     *     or go to another program on this machine
     */
    public static URI namedBy(URI node, String address) {
        URI to = Nodes.address(address);
        if (node.getScheme().equals("https") && !to.getScheme().equals("https")) {
            throw new IllegalArgumentException(to + " does not use TLS");
        }
        if (isLoopback(to) && !isLoopback(node)) {
            throw new IllegalArgumentException(to + " can be reached only on its own machine");
        }
        return to;
    }

    private static boolean isLoopback(URI node) {
        return LOOPBACK.matcher(node.getHost()).matches();
    }
}
