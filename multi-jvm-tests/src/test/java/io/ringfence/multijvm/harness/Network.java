package io.ringfence.multijvm.harness;

import io.ringfence.TcpProxy;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A network in which each direction between two nodes can fail independently. Each node sits behind
 * a proxy, at the address that the others know. The proxy identifies the caller by its source
 * address, which is unique to each node.
 */
public final class Network implements AutoCloseable {
    private record Way(String from, String to) {}

    private final List<String> replicas;
    private final Map<Way, Link> links = new HashMap<>();
    private final Map<String, TcpProxy> proxies = new HashMap<>();

    Network(List<Node> nodes) {
        this.replicas = nodes.stream().map(Node::replica).toList();
        for (String from : replicas) {
            for (String to : replicas) {
                if (!from.equals(to)) links.put(new Way(from, to), new Link());
            }
        }
        for (Node node : nodes) {
            String to = node.replica();
            proxies.put(to, new TcpProxy(node.port(), Ports.free(), from -> route(from, to)));
        }
    }

    /** Empty for a caller that is not a node, such as a port probe. */
    private Optional<TcpProxy.Route> route(InetAddress caller, String to) {
        return replicas.stream()
                .filter(replica -> sourceOf(replica).equals(caller.getHostAddress()))
                .findFirst()
                .map(from -> link(from, to));
    }

    /** The source address of a node's connections. */
    String sourceOf(String replica) {
        return "127.0.1." + (1 + replicas.indexOf(replica));
    }

    /** The port on which the node listens behind its proxy. */
    int portOf(String replica) {
        return proxies.get(replica).serverPort();
    }

    /** The link from one node to another. */
    public Link link(String from, String to) {
        return links.get(new Way(from, to));
    }

    /** Sets both directions between two nodes. */
    public void between(String one, String other, Link.State state) {
        link(one, other).set(state);
        link(other, one).set(state);
    }

    /** Sets both directions between a node and all others. */
    public void isolate(String replica, Link.State state) {
        for (String other : replicas) {
            if (!other.equals(replica)) between(replica, other, state);
        }
    }

    /** Sets all directions. */
    public void everywhere(Link.State state) {
        links.values().forEach(link -> link.set(state));
    }

    public void heal() {
        everywhere(Link.State.HEALTHY);
    }

    @Override
    public void close() {
        proxies.values().forEach(TcpProxy::close);
    }
}
