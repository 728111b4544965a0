package io.ringfence.internal.client;

import io.ringfence.internal.client.EventStream.Event;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * The changes of a watch, each once and in order. When a node fails or hangs, the stream resumes at
 * the next one. Only one thread may read it, but any thread may close it.
 */
public final class ChangeStream implements AutoCloseable {
    private static final Duration PAUSE = Duration.ofMillis(100);

    /** The minimum connect timeout, even if the caller's timeout is shorter. */
    private static final Duration CONNECT_TIMEOUT_MIN = Duration.ofSeconds(1);

    /** The maximum connect timeout, because a paused node never responds. */
    private static final Duration CONNECT_TIMEOUT_MAX = Duration.ofSeconds(5);

    /** After this long without a sign of life, the stream pings its node. */
    private static final Duration SILENCE = Duration.ofSeconds(3);

    private static final Duration PING_TIMEOUT = Duration.ofSeconds(1);

    /** The unanswered pings in a row after which a node counts as hung. */
    private static final int PINGS_MAX = 2;

    /** Transient statuses: the node is unavailable or overloaded, and may recover. */
    private static final Set<Integer> TRANSIENT_STATUSES = Set.of(429, 500, 503, 504);

    /** A node has rejected the watch, and so would every other. */
    public static final class Rejected extends Exception {
        private final transient HttpResponse response;

        Rejected(HttpResponse response) {
            this.response = response;
        }

        public HttpResponse response() {
            return response;
        }
    }

    /** Called by the reading thread when the stream leaves a node. */
    public interface Listener {
        /** {@code problem} is the JSON error body, if the node sent one. */
        void left(URI node, String reason, Optional<String> problem) throws InterruptedException;
    }

    private record Open(URI node, EventStream events) {}

    private final NodeHttp http;
    private final Nodes nodes;
    private final HttpRequest request;
    private final Listener listener;
    private volatile OptionalLong position;
    private volatile Optional<Open> open = Optional.empty();
    private volatile boolean closed;
    private boolean started;
    private int unansweredPings;

    /**
     * @param request the request to {@code /v1/watch}, without a position
     * @param from the first index; empty for the changes from now on
     */
    public ChangeStream(
            NodeHttp http, Nodes nodes, HttpRequest request, OptionalLong from, Listener listener) {
        this.http = http;
        this.nodes = nodes;
        this.request = request;
        this.position = from;
        this.listener = listener;
    }

    /** The next command's changes, one JSON line each. Empty on timeout, or when closed. */
    public List<String> next(Duration within) throws Rejected, InterruptedException {
        long endNanos = System.nanoTime() + within.toNanos();
        do {
            if (open.isEmpty() && !closed) connect(endNanos);
            List<String> changes = open.isEmpty() ? List.of() : read(open.get(), endNanos);
            if (!changes.isEmpty()) return changes;
        } while (!closed && !left(endNanos).isZero());
        return List.of();
    }

    private static Duration left(long endNanos) {
        return Duration.ofNanos(Math.max(0, endNanos - System.nanoTime()));
    }

    private void connect(long endNanos) throws Rejected, InterruptedException {
        URI node = nodes.current();
        HttpRequest from =
                position.isEmpty() ? request : request.query("from=" + position.getAsLong());
        long nanos = Math.max(CONNECT_TIMEOUT_MIN.toNanos(), left(endNanos).toNanos());
        try {
            HttpStream stream =
                    http.open(
                            node,
                            from,
                            Duration.ofNanos(Math.min(nanos, CONNECT_TIMEOUT_MAX.toNanos())));
            if (stream.errorResponse().isEmpty()) {
                started = true;
                open = Optional.of(new Open(node, new EventStream(stream)));
                if (closed) stream.close();
                return;
            }
            HttpResponse error = stream.errorResponse().get();
            if (!TRANSIENT_STATUSES.contains(error.status())) throw new Rejected(error);
            leave(node, "HTTP status " + error.status(), Optional.of(error.text()));
        } catch (IOException e) {
            leave(node, NodeHttp.describe(node, e), Optional.empty());
        }
        TimeUnit.NANOSECONDS.sleep(Math.min(PAUSE.toNanos(), left(endNanos).toNanos()));
    }

    private List<String> read(Open from, long endNanos) throws InterruptedException {
        while (true) {
            Duration left = left(endNanos);
            Optional<Event> next =
                    from.events().next(left.compareTo(PING_TIMEOUT) < 0 ? left : PING_TIMEOUT);
            if (next.isEmpty() && !from.events().isOver() && !isHung(from)) return List.of();
            if (next.isEmpty() || next.get().type().equals("end")) {
                from.events().close();
                open = Optional.empty();
                leave(
                        from.node(),
                        "the connection to " + from.node() + " ended",
                        next.map(end -> String.join("\n", end.data())));
                return List.of();
            }
            next.get().id().ifPresent(id -> position = OptionalLong.of(id + 1));
            if (!next.get().data().isEmpty()) return next.get().data();
        }
    }

    /** A hung node keeps its connections open, and its heartbeats are many seconds apart. */
    private boolean isHung(Open at) {
        boolean suspect =
                nodes.all().size() > 1
                        && at.events().isSilentFor(SILENCE)
                        && !http.hasResponded(at.node(), SILENCE);
        try {
            if (suspect) http.ping(at.node(), PING_TIMEOUT);
            unansweredPings = 0;
            return false;
        } catch (IOException e) {
            return ++unansweredPings % PINGS_MAX == 0;
        }
    }

    private void leave(URI node, String reason, Optional<String> problem)
            throws InterruptedException {
        if (Thread.interrupted()) throw new InterruptedException();
        if (closed) return;
        nodes.leave(node);
        listener.left(node, reason, problem);
    }

    /** Whether any node has accepted the watch so far. */
    public boolean hasStarted() {
        return started;
    }

    /** The index at which a new watch would resume; empty until it is known. */
    public OptionalLong position() {
        return position;
    }

    public boolean isClosed() {
        return closed;
    }

    /** A thread in {@link #next} returns at once. */
    @Override
    public void close() {
        closed = true;
        open.ifPresent(current -> current.events().close());
    }
}
