package io.ringfence.internal.client;

import java.io.IOException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;

/**
 * Sends a request to a node so that a proxy in between cannot falsify the outcome. The Java client
 * and the CLI use it. Safe for use by any thread.
 */
public final class NodeHttp implements AutoCloseable {
    private static final String API = "Ringfence-Api";

    /** The method override. A node that supports it echoes the header in its response. */
    private static final String METHOD = "Ringfence-Method";

    private static final Pattern NODE_JSON =
            Pattern.compile("^\\{.*\"(outcome|epoch|outstandingMax|expiresInMillis)\":");

    /** The statuses with which a proxy rejects a method override. */
    private static final Set<Integer> NO_OVERRIDE = Set.of(400, 403, 405);

    private static final HttpRequest PING = HttpRequest.get("/health/alive");

    private static final long OVERRIDE_AGAIN_NANOS = Duration.ofMinutes(1).toNanos();

    private final Connections connections;
    private final Optional<String> token;
    private final KnownGroup group = new KnownGroup();

    /** The addresses that have sent a response, and when they last did. */
    private final Map<URI, Long> responded = new ConcurrentHashMap<>();

    /** The addresses that rejected the override, and when. They get plain PUT and DELETE. */
    private final Map<URI, Long> withoutOverride = new ConcurrentHashMap<>();

    /** {@code tls} is used for https addresses; empty for the JVM's default. */
    public NodeHttp(Optional<SSLContext> tls, Optional<String> token) {
        this.connections = new Connections(tls);
        this.token = token;
    }

    private interface Exchange<T> {
        T run() throws IOException;
    }

    /**
     * Waits for a node's complete response, whatever its status.
     *
     * @throws NotSent if no node can have read the request. After any other exception, a node may
     *     have read it
     * @throws ForeignResponse if something other than a node has responded
     */
    public HttpResponse send(URI node, HttpRequest request, Duration within) throws IOException {
        long startNanos = System.nanoTime();
        HttpRequest sent = prepared(request);
        if (needsOverride(node, request)) {
            HttpRequest post = sent.as("POST").header(METHOD, request.method());
            HttpResponse response = exchange(node, () -> connections.send(node, post, within));
            if (!rejectsOverride(response)) return requireFromNode(node, response);
            withoutOverride.put(node, startNanos);
        }
        Duration left = within.minusNanos(System.nanoTime() - startNanos);
        return requireFromNode(node, exchange(node, () -> connections.send(node, sent, left)));
    }

    /** Like {@link #send} for a read with a streaming response. */
    public HttpStream open(URI node, HttpRequest request, Duration within) throws IOException {
        HttpStream stream = exchange(node, () -> connections.open(node, prepared(request), within));
        group.learn(stream.head());
        if (isFromNode(stream.head())) return stream;
        stream.close();
        throw new ForeignResponse(node, stream.head());
    }

    /**
     * Returns if the node, or a proxy in front of it, responds at all. Connecting is not enough,
     * because a hung process accepts connections.
     */
    void ping(URI node, Duration within) throws IOException {
        exchange(node, () -> connections.send(node, prepared(PING), within));
    }

    /** Whether the node has responded to any request within that time. */
    boolean hasResponded(URI node, Duration within) {
        Long last = responded.get(node);
        return last != null && System.nanoTime() - last < within.toNanos();
    }

    /** Says why a request has failed, and what may help. */
    public static String describe(URI node, IOException failure) {
        if (failure instanceof ForeignResponse) return failure.getMessage();
        if (isOfTls(failure)) {
            Throwable cause = causeOf(failure);
            boolean plain = String.valueOf(cause.getMessage()).contains("unrecognized SSL message");
            return "no TLS with %s: %s"
                    .formatted(
                            node,
                            plain ? "the port is plain HTTP, use http://" : cause.getMessage());
        }
        return failure instanceof NotSent
                ? "no node answers at " + node
                : "the answer of " + node + " was lost: " + failure.getMessage();
    }

    static boolean isOfTls(IOException failure) {
        return causeOf(failure) instanceof SSLException;
    }

    private static Throwable causeOf(IOException failure) {
        return failure instanceof NotSent ? failure.getCause() : failure;
    }

    /** The node compares the path that arrives with the one in this header. */
    private HttpRequest prepared(HttpRequest request) {
        HttpRequest sent =
                group.addTo(
                        token.isEmpty()
                                ? request
                                : request.header("Authorization", "Bearer " + token.get()));
        int query = request.path().indexOf('?');
        String path = query < 0 ? request.path() : request.path().substring(0, query);
        boolean fragile = path.contains("%") || path.contains("//");
        return fragile ? sent.header("Ringfence-Path", path) : sent;
    }

    /** Proxies retry a PUT or DELETE whose response was lost, which is safe only in a session. */
    private boolean needsOverride(URI node, HttpRequest request) {
        boolean repeated = request.method().equals("PUT") || request.method().equals("DELETE");
        if (!repeated || request.has("Ringfence-Session")) return false;
        Long since = withoutOverride.get(node);
        return since == null || System.nanoTime() - since > OVERRIDE_AGAIN_NANOS;
    }

    private static boolean rejectsOverride(HttpResponse response) {
        return response.header(METHOD).isEmpty() && NO_OVERRIDE.contains(response.status());
    }

    private <T> T exchange(URI node, Exchange<T> exchange) throws IOException {
        try {
            T response = exchange.run();
            responded.put(node, System.nanoTime());
            return response;
        } catch (NotSent | SocketTimeoutException e) {
            throw e;
        } catch (IOException e) {
            boolean unproven = node.getScheme().equals("http") && !responded.containsKey(node);
            if (!unproven) throw e;
            throw new IOException(e.getMessage() + "; if the port requires TLS, use https://", e);
        }
    }

    private HttpResponse requireFromNode(URI node, HttpResponse response) throws ForeignResponse {
        group.learn(response);
        if (isFromNode(response)) return response;
        throw new ForeignResponse(node, response);
    }

    /** Some proxies drop the header, so other signs count too. */
    private static boolean isFromNode(HttpResponse response) {
        if (response.header(API).or(() -> response.header("Ringfence-Index")).isPresent()) {
            return true;
        }
        if (NODE_JSON.matcher(response.text()).find()) return true;
        String type = response.header("Content-Type").orElse("");
        return response.header("Cache-Control").filter(v -> v.contains("no-store")).isPresent()
                && type.matches("(application/(problem\\+)?json|text/event-stream)(;.*)?");
    }

    @Override
    public void close() {
        connections.close();
    }
}
