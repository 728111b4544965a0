package io.ringfence.multijvm.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;

/**
 * A network in which each direction between two nodes can fail independently. Each node sits behind
 * a proxy, at the address that the others know. The proxy identifies the caller by its source
 * address, which is unique to each node.
 */
public final class Network implements AutoCloseable {
    private record Way(String from, String to) {}

    private final List<String> replicas;
    private final Map<Way, Link> links = new HashMap<>();
    private final Map<String, Proxy> proxies = new HashMap<>();

    Network(List<Node> nodes) {
        this.replicas = nodes.stream().map(Node::replica).toList();
        for (String from : replicas) {
            for (String to : replicas) {
                if (!from.equals(to)) links.put(new Way(from, to), new Link());
            }
        }
        for (Node node : nodes) proxies.put(node.replica(), new Proxy(node));
    }

    /** The source address of a node's connections. */
    String sourceOf(String replica) {
        return "127.0.1." + (1 + replicas.indexOf(replica));
    }

    /** The port on which the node listens behind its proxy. */
    int portOf(String replica) {
        return proxies.get(replica).behind;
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
        proxies.values().forEach(Proxy::close);
    }

    /** The proxy in front of one node. */
    private final class Proxy {
        private final String to;
        private final int behind = Ports.free();
        private final ServerSocket listener;
        private final Set<Socket> open = new HashSet<>();

        Proxy(Node node) {
            this.to = node.replica();
            try {
                InetAddress here = InetAddress.getLoopbackAddress();
                this.listener = new ServerSocket(node.port(), 50, here);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            daemon("accepts for " + to, this::accept);
        }

        private void accept() throws IOException {
            while (!listener.isClosed()) take(listener.accept());
        }

        private void take(Socket caller) {
            Link link = linkOf(caller);
            if (link == null) Link.reset(caller);
            else daemon(caller + " to " + to, () -> connect(caller, link));
        }

        /** No link for a caller that is not a node, such as a port probe. */
        private Link linkOf(Socket caller) {
            String source = caller.getInetAddress().getHostAddress();
            return replicas.stream()
                    .filter(replica -> sourceOf(replica).equals(source))
                    .map(replica -> link(replica, to))
                    .findFirst()
                    .orElse(null);
        }

        private void connect(Socket caller, Link link) throws IOException, InterruptedException {
            Socket called = new Socket();
            remember(caller, called);
            try {
                link.awaitPassage(System.nanoTime(), ThreadLocalRandom.current().nextDouble());
                called.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), behind));
                if (!link.join(caller, called)) return;
                Thread back = daemon("back from " + to, () -> new Pipe(called, caller, link).run());
                new Pipe(caller, called, link).run();
                back.join();
            } finally {
                link.leave(caller, called);
                Link.reset(caller);
                Link.reset(called);
                forget(caller, called);
            }
        }

        private synchronized void remember(Socket... sockets) {
            open.addAll(Set.of(sockets));
        }

        private synchronized void forget(Socket... sockets) {
            open.removeAll(Set.of(sockets));
        }

        private synchronized List<Socket> open() {
            return new ArrayList<>(open);
        }

        void close() {
            try {
                listener.close();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            open().forEach(Link::reset);
        }
    }

    private interface Job {
        void run() throws IOException, InterruptedException;
    }

    /** Runs the job until it finishes or its connection closes. */
    private static Thread daemon(String name, Job job) {
        Thread thread = new Thread(() -> runToTheEnd(job), name);
        thread.setDaemon(true);
        thread.start();
        return thread;
    }

    private static void runToTheEnd(Job job) {
        try {
            job.run();
        } catch (IOException e) {
            // Tests break connections on purpose, and both ends notice it.
            Thread.currentThread().setName("ended: " + e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
