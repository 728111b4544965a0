package io.ringfence.client;

import io.ringfence.internal.client.Nodes;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A client of a group, over HTTP. One is enough for a process.
 *
 * <pre>{@code
 * try (RegistryClient client = RegistryClient.connect("http://127.0.0.1:8081")) {
 *     client.put("greeting", "hello").orElseThrow();
 *     KeyValue greeting = client.get("greeting").orElseThrow().orElseThrow();
 *     System.out.println(greeting.text());
 * }
 * }</pre>
 *
 * <p>It learns the addresses of the group's other nodes from those that it was given, and goes to
 * another node when one is away or cannot answer.
 */
public final class RegistryClient extends Registry implements AutoCloseable {
    private static final Duration LASTING_MIN = Duration.ofMillis(100);

    private final Transport transport;
    private final Nodes nodes;
    private final Requester requester;

    /** What ends with the client, and how to close it. */
    private final Map<Object, Runnable> open = new ConcurrentHashMap<>();

    private RegistryClient(
            Transport transport, Nodes nodes, Requester requester, Duration timeout) {
        super(requester, timeout);
        this.transport = transport;
        this.nodes = nodes;
        this.requester = requester;
    }

    /**
     * Nothing is sent yet, and a node that is away is noticed by the first request.
     *
     * @param nodes addresses of one or more nodes, such as {@code http://10.0.0.1:8081}
     */
    public static RegistryClient connect(String... nodes) {
        return connect(ClientSettings.of(nodes));
    }

    /** The same with a token, TLS, or another timeout. */
    public static RegistryClient connect(ClientSettings settings) {
        Transport transport = new Transport(settings);
        Nodes nodes = new Nodes(settings.nodes());
        Discovery discovery = new Discovery(transport, nodes, settings.discovery());
        Requester requester = new Requester(transport, nodes, discovery);
        return new RegistryClient(transport, nodes, requester, settings.timeout());
    }

    /** The nodes that the client knows by now. */
    public List<URI> nodes() {
        return nodes.all();
    }

    /** A new session, for writes that are applied once. One is enough. Nothing is sent yet. */
    public Session session() {
        Session session = new Session(new SessionSender(requester), timeout(), open::remove);
        open.put(session, session::close);
        return session;
    }

    /** Watches the keys that begin with a prefix: every change that is made after this call. */
    public Outcome<Watch> watch(String prefix) {
        return lastEntry(prefix).map(last -> watch(prefix, last.index() + 1));
    }

    private Outcome<EntryId> lastEntry(String prefix) {
        String path = "/v1/registry?limit=1&prefix=" + Request.escaped(prefix);
        return requester.send(Request.read(path), timeout()).map(Response::at);
    }

    /**
     * The same from an index on. After a listing it is the one after {@link Listing#at}, and after
     * a restart the last {@link Watch#position}. Nothing is sent yet.
     */
    public Watch watch(String prefix, long from) {
        Watch watch = new Watch(transport, nodes, prefix, from, open::remove);
        open.put(watch, watch::close);
        return watch;
    }

    /**
     * Acquires a lease and keeps it. {@code Rejected(Held)} says who has it.
     *
     * @param holder a name that no other process has
     * @param lasting how long others have to wait after this process was lost: 100 ms to a day
     * @param onLost called once, on a thread of the lease's own, when there is no token any more
     *     though nobody closed the lease
     */
    public Outcome<HeldLease> hold(String name, String holder, Duration lasting, Runnable onLost) {
        if (lasting.compareTo(LASTING_MIN) < 0) {
            throw new IllegalArgumentException("a lease to keep lasts 100 ms or longer");
        }
        long askedNanos = System.nanoTime();
        return acquire(name, holder, lasting)
                .map(
                        acquired -> {
                            HeldLease held =
                                    HeldLease.of(
                                            this,
                                            acquired,
                                            askedNanos,
                                            lasting,
                                            onLost,
                                            open::remove);
                            open.put(held, held::close);
                            return held;
                        });
    }

    /** Closes the sessions, watches and held leases of this client. Later requests are rejected. */
    @Override
    public void close() {
        open.values().forEach(Runnable::run);
        requester.close();
        transport.close();
    }
}
