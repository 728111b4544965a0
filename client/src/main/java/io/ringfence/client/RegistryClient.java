package io.ringfence.client;

import io.ringfence.internal.client.NodeHttp;
import io.ringfence.internal.client.Nodes;
import io.ringfence.internal.client.Request;
import io.ringfence.internal.client.Requester;
import io.ringfence.internal.client.SessionSender;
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
 * <p>The client discovers the group's other nodes, and switches to another node when one is down or
 * unavailable.
 */
public final class RegistryClient extends Registry implements AutoCloseable {
    private static final Duration TTL_MIN = Duration.ofMillis(100);

    private final NodeHttp http;
    private final Nodes nodes;
    private final Requester requester;

    /** The resources that are closed with the client, each with its close action. */
    private final Map<Object, Runnable> open = new ConcurrentHashMap<>();

    private RegistryClient(NodeHttp http, Nodes nodes, Requester requester, Duration timeout) {
        super(requester::send, timeout);
        this.http = http;
        this.nodes = nodes;
        this.requester = requester;
    }

    /**
     * Creates a client. It does not contact a node until the first request.
     *
     * @param nodes addresses of one or more nodes, such as {@code http://10.0.0.1:8081}
     */
    public static RegistryClient connect(String... nodes) {
        return connect(ClientSettings.of(nodes));
    }

    /** Creates a client with a token, TLS, or another timeout. */
    public static RegistryClient connect(ClientSettings settings) {
        NodeHttp http = new NodeHttp(settings.tls(), settings.token());
        Nodes nodes = new Nodes(settings.nodes());
        Discovery discovery = new Discovery(http, nodes, settings.discovery());
        Requester requester =
                new Requester(http, nodes, Requester.Caller.APPLICATION, discovery::refreshIfDue);
        return new RegistryClient(http, nodes, requester, settings.timeout());
    }

    /** Returns the addresses of the nodes that the client has discovered so far. */
    public List<URI> nodes() {
        return nodes.all();
    }

    /**
     * Creates a session, in which each write is applied exactly once. One session is enough for a
     * process. It is opened by its first write.
     */
    public Session session() {
        Session session = new Session(new SessionSender(requester), timeout(), open::remove);
        open.put(session, session::close);
        return session;
    }

    /** Watches the keys that start with a prefix, for every change made after this call. */
    public Outcome<Watch> watch(String prefix) {
        return lastEntry(prefix).map(last -> watch(prefix, last.index() + 1));
    }

    private Outcome<EntryId> lastEntry(String prefix) {
        String path = "/v1/registry?limit=1&prefix=" + Utf8.escaped(prefix);
        return Response.outcome(requester.send(Request.read(path), timeout())).map(Response::at);
    }

    /**
     * Watches the keys that start with a prefix, starting at a log index. After a listing, pass the
     * index after {@link Listing#at}; after a restart, pass the last {@link Watch#position}. The
     * watch connects when it is first read.
     */
    public Watch watch(String prefix, long from) {
        Watch watch = new Watch(http, nodes, prefix, from, open::remove);
        open.put(watch, watch::close);
        return watch;
    }

    /**
     * Acquires a lease, and renews it until it is closed. If another client holds it, the outcome
     * is {@code Rejected(Held)}.
     *
     * @param holder a name that is unique to this process
     * @param ttl the TTL, which is how long other clients wait after this process fails: 100 ms to
     *     a day
     * @param onLost called once, on the lease's own thread, if the lease is lost before it is
     *     closed
     */
    public Outcome<HeldLease> hold(String name, String holder, Duration ttl, Runnable onLost) {
        if (ttl.compareTo(TTL_MIN) < 0) {
            throw new IllegalArgumentException("the TTL of a held lease must be at least 100 ms");
        }
        long sentNanos = System.nanoTime();
        return acquire(name, holder, ttl)
                .map(
                        acquired -> {
                            HeldLease held =
                                    HeldLease.of(
                                            this, acquired, sentNanos, ttl, onLost, open::remove);
                            open.put(held, held::close);
                            return held;
                        });
    }

    /** Closes the sessions, watches and held leases of this client. Later requests are rejected. */
    @Override
    public void close() {
        open.values().forEach(Runnable::run);
        requester.close();
        http.close();
    }
}
