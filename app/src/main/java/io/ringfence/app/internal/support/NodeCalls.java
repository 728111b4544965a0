package io.ringfence.app.internal.support;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.http.internal.token.Tokens;
import io.ringfence.internal.client.ChangeStream;
import io.ringfence.internal.client.Deadline;
import io.ringfence.internal.client.HttpRequest;
import io.ringfence.internal.client.HttpResponse;
import io.ringfence.internal.client.HttpStream;
import io.ringfence.internal.client.NodeHttp;
import io.ringfence.internal.client.Nodes;
import io.ringfence.internal.client.Request;
import io.ringfence.internal.client.Requester;
import io.ringfence.internal.client.Result;
import io.ringfence.internal.client.SessionSender;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLHandshakeException;

/**
 * Builds the requests of commands, and maps their outcomes to a message and an exit code. The
 * client's {@link Requester} sends them.
 */
public final class NodeCalls {
    /** How much longer than its timeout a node may take to start a streaming response. */
    private static final Duration GRACE = Duration.ofSeconds(5);

    /** A series of writes may have to wait for the snapshot of a large state. */
    private static final Duration OVERLOAD_TIMEOUT = Duration.ofMinutes(1);

    private static final Duration OVERLOAD_PAUSE = Duration.ofMillis(200);

    private static final int UNAUTHORIZED = 401;

    private static final Duration QUORUM_CHECK_TIMEOUT = Duration.ofSeconds(3);

    /** The number of concurrent requests; more do not increase the throughput. */
    private static final int CONCURRENCY = 16;

    /** A replica may move while a request follows it. */
    private static final int REDIRECTS_MAX = 3;

    private final ClientOptions options;
    private final Nodes nodes;
    private final Duration timeout;
    private final NodeHttp http;
    private final Requester requester;
    private final Map<URI, NodeCalls> redirected = new ConcurrentHashMap<>();
    private final ThreadPoolExecutor threads =
            new ThreadPoolExecutor(
                    CONCURRENCY, CONCURRENCY, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>());

    /** Those to which the last request was redirected, or else these. */
    private volatile NodeCalls responder = this;

    NodeCalls(ClientOptions options) {
        this(options, options.urls);
    }

    public NodeCalls(ClientOptions options, List<URI> urls) {
        this.options = options;
        this.nodes = new Nodes(urls);
        this.timeout = Durations.parse(options.timeout);
        boolean tls = urls.stream().anyMatch(url -> url.getScheme().equals("https"));
        this.http =
                new NodeHttp(
                        tls ? Optional.of(options.tls()) : Optional.empty(),
                        options.token().map(Tokens::word));
        this.requester = new Requester(http, nodes, Requester.Caller.COMMAND, node -> {});
        threads.allowCoreThreadTimeOut(true);
    }

    /** A GET request for a key. Everything in the key but slashes is escaped. */
    public HttpRequest key(String key) {
        return request("/v1/registry/" + escaped(key).replace("%2F", "/"));
    }

    public HttpRequest put(String key, byte[] value) {
        return key(key).header("Content-Type", "application/octet-stream").as("PUT").body(value);
    }

    public static String escaped(String text) {
        return HttpRequest.escaped(text.getBytes(StandardCharsets.UTF_8));
    }

    /** A GET request. Callers may change its method. */
    public HttpRequest request(String path) {
        return HttpRequest.get(path);
    }

    public HttpRequest json(String method, String path, JsonNode body) {
        return request(path)
                .header("Content-Type", "application/json")
                .as(method)
                .body(Json.text(body).getBytes(StandardCharsets.UTF_8));
    }

    /** The node that responded last. */
    public URI url() {
        return responder.requester.lastResponder();
    }

    /**
     * Sends a request, and returns its successful response.
     *
     * @throws CommandFailure otherwise, with an exit code that shows whether it may have been
     *     applied
     */
    public HttpResponse send(HttpRequest request) {
        return requireSuccess(sendUnchecked(request));
    }

    /** Like {@link #send} for a write that may be applied twice, and so is retried like a read. */
    public HttpResponse sendRepeatable(HttpRequest request) {
        Result result = requester.send(Request.of(request).asRepeatable(), timeout);
        return requireSuccess(requireServed(request, result));
    }

    /**
     * Returns a successful response, or that of a rejection.
     *
     * @throws CommandFailure if no node has served the request, or its outcome is unknown
     */
    public HttpResponse sendUnchecked(HttpRequest request) {
        return requireServed(request, outcomeOf(request));
    }

    /** Returns the outcome, whatever it is. Follows a node without a replica of a partition. */
    public Result outcomeOf(HttpRequest request) {
        NodeCalls calls = this;
        for (int followed = 0; ; followed++) {
            Result result = calls.requester.send(Request.of(request), timeout);
            URI from = calls.requester.lastResponder();
            responder = calls;
            Optional<URI> next = result.response().flatMap(moved -> Redirects.target(from, moved));
            if (next.isEmpty() || followed == REDIRECTS_MAX) return result;
            calls =
                    redirected.computeIfAbsent(
                            next.get(), to -> new NodeCalls(options, List.of(to)));
        }
    }

    /** Returns the response, and otherwise throws like {@link #sendUnchecked}. */
    public HttpResponse requireServed(HttpRequest request, Result result) {
        if (!result.isUnserved()) return result.response().orElseThrow();
        if (Thread.currentThread().isInterrupted()) {
            throw new CommandFailure(Exit.UNKNOWN, "interrupted");
        }
        boolean responded = result.response().isPresent();
        String line = responded ? noQuorum().orElse(result.reason()) : result.reason();
        if (result.failure().filter(NodeCalls::isHandshake).isPresent()) {
            line += " (see --tls-ca, and --tls-cert if the node asks for one)";
        }
        throw result.kind() == Result.Kind.UNKNOWN && (responded || !request.isRead())
                ? new CommandFailure(Exit.UNKNOWN, "unknown whether it is applied: " + line)
                : new CommandFailure(Exit.REJECTED, line);
    }

    private static boolean isHandshake(IOException e) {
        return e instanceof SSLHandshakeException || e.getCause() instanceof SSLHandshakeException;
    }

    /** Starts a series of writes. The caller must close it. */
    public Writes writes() {
        return new Writes();
    }

    /**
     * A series of writes that outlasts a failover, because it is in a session. If the group grants
     * no session, or has ended it, each write is sent once without one. For one thread.
     */
    public final class Writes implements AutoCloseable {
        private final SessionSender session = new SessionSender(requester);
        private boolean inSession = true;

        private Writes() {}

        /** Like {@link NodeCalls#sendUnchecked}, but waits while the group is overloaded. */
        public HttpResponse sendUnchecked(HttpRequest request) {
            Deadline end = Deadline.in(OVERLOAD_TIMEOUT);
            Result result = send(request);
            while (result.kind() == Result.Kind.OVERLOADED
                    && !end.isOver()
                    && end.sleep(OVERLOAD_PAUSE)) {
                result = send(request);
            }
            return requireServed(request, result);
        }

        private Result send(HttpRequest request) {
            if (inSession) {
                Result result = session.send(Request.of(request), timeout);
                if (result.isUnserved() || session.isOpen()) return result;
                inSession = false;
            }
            return outcomeOf(request);
        }

        @Override
        public void close() {
            session.close(timeout);
        }
    }

    /** Opens a streaming response. */
    public HttpStream open(HttpRequest request) throws IOException {
        return responder.http.open(url(), withTimeout(request), timeout.plus(GRACE));
    }

    private HttpRequest withTimeout(HttpRequest request) {
        return request.query("timeout=" + timeout.toMillis() + "ms");
    }

    public ChangeStream watch(String prefix, OptionalLong from, ChangeStream.Listener listener) {
        HttpRequest watch = withTimeout(request("/v1/watch?prefix=" + escaped(prefix)));
        return new ChangeStream(http, nodes, watch, from, listener);
    }

    /** Calls {@link #sendUnchecked} concurrently, and returns the responses in request order. */
    public List<HttpResponse> sendAllUnchecked(List<HttpRequest> requests) {
        List<CompletableFuture<HttpResponse>> pending = new ArrayList<>();
        for (HttpRequest request : requests) {
            pending.add(CompletableFuture.supplyAsync(() -> sendUnchecked(request), threads));
        }
        try {
            return pending.stream().map(CompletableFuture::join).toList();
        } catch (CompletionException e) {
            if (e.getCause() instanceof CommandFailure failure) throw failure;
            throw e;
        }
    }

    /** The message of an error response. */
    public static String detail(HttpResponse response) {
        return Json.problem(response.body())
                .path("detail")
                .asText("HTTP status " + response.status());
    }

    /** Returns a successful response of {@link #sendUnchecked}, and throws for a rejection. */
    public static HttpResponse requireSuccess(HttpResponse response) {
        if (response.isOk()) return response;
        throw new CommandFailure(
                Exit.REJECTED,
                response.status() == UNAUTHORIZED
                        ? "access denied: " + detail(response) + " (see --http-token-file)"
                        : detail(response));
    }

    /** A message if the node that responded last reports that the group has no quorum. */
    public Optional<String> noQuorum() {
        return noQuorumAt(url());
    }

    /** A message if that node reports that the group has no quorum. */
    public Optional<String> noQuorumAt(URI node) {
        try {
            HttpResponse cluster =
                    responder.http.send(node, request("/v1/cluster"), QUORUM_CHECK_TIMEOUT);
            return cluster.isOk() ? noQuorum(Json.of(cluster)) : Optional.empty();
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** A message if this response of {@code /v1/cluster} shows that there is no quorum. */
    public static Optional<String> noQuorum(JsonNode cluster) {
        Set<String> named = new TreeSet<>();
        for (JsonNode voter : cluster.path("members").path("voters")) named.add(voter.asText());
        List<JsonNode> voters = new ArrayList<>();
        for (JsonNode replica : cluster.path("replicas")) {
            if (isVoter(replica, named)) voters.add(replica);
        }
        List<JsonNode> reachable =
                voters.stream().filter(each -> each.path("reachable").asBoolean(true)).toList();
        boolean served =
                reachable.stream()
                        .map(each -> each.path("serving").path("state").asText())
                        .anyMatch("serving"::equals);
        return served || 2 * reachable.size() > voters.size() || voters.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "no quorum: %d of %d replicas answer"
                                .formatted(reachable.size(), voters.size()));
    }

    /** A group reports no voters before its bootstrap. */
    private static boolean isVoter(JsonNode replica, Set<String> named) {
        return named.isEmpty()
                ? !replica.path("role").asText().equals("learner")
                : named.contains(replica.path("replica").asText());
    }
}
