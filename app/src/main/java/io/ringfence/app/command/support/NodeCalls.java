package io.ringfence.app.command.support;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.http.Token;
import io.ringfence.internal.client.ChangeStream;
import io.ringfence.internal.client.HttpRequest;
import io.ringfence.internal.client.HttpResponse;
import io.ringfence.internal.client.HttpStream;
import io.ringfence.internal.client.NodeHttp;
import io.ringfence.internal.client.Nodes;
import io.ringfence.internal.client.NotSent;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLHandshakeException;

/** Sends the requests of commands, and maps failures to a message and an exit code. */
public final class NodeCalls {
    /** How much longer than its timeout a node may take to respond. */
    private static final Duration GRACE = Duration.ofSeconds(5);

    private static final int UNAUTHORIZED = 401;
    private static final int UNAVAILABLE = 503;

    /** Statuses for which the cluster status may show a lost quorum as the cause. */
    private static final Set<Integer> NO_LEADER = Set.of(503, 504);

    private static final Duration QUORUM_CHECK_TIMEOUT = Duration.ofSeconds(3);

    /** The number of concurrent requests; more do not increase the throughput. */
    private static final int CONCURRENCY = 16;

    private final Nodes nodes;
    private final Duration timeout;
    private final NodeHttp http;
    private final ThreadPoolExecutor threads =
            new ThreadPoolExecutor(
                    CONCURRENCY, CONCURRENCY, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>());

    NodeCalls(ClientOptions options) {
        this(options, options.urls);
    }

    public NodeCalls(ClientOptions options, List<URI> urls) {
        this.nodes = new Nodes(urls);
        this.timeout = Durations.parse(options.timeout);
        boolean tls = urls.stream().anyMatch(url -> url.getScheme().equals("https"));
        this.http =
                new NodeHttp(
                        tls ? Optional.of(options.tls()) : Optional.empty(),
                        options.token().map(Token::word));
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

    /** A GET request with the timeout. Callers may change its method. */
    public HttpRequest request(String path) {
        return HttpRequest.get(path).query("timeout=" + timeout.toMillis() + "ms");
    }

    public HttpRequest json(String method, String path, JsonNode body) {
        return request(path)
                .header("Content-Type", "application/json")
                .as(method)
                .body(Json.text(body).getBytes(StandardCharsets.UTF_8));
    }

    /** The node to which requests currently go. */
    public URI url() {
        return nodes.current();
    }

    /**
     * Sends a request, and returns its successful response.
     *
     * @throws CommandFailure otherwise, with an exit code that shows whether it may have been
     *     applied
     */
    public HttpResponse send(HttpRequest request) {
        return requireOk(sendUnchecked(request));
    }

    /** Returns a response of any status. Throws a {@link CommandFailure} if there is none. */
    public HttpResponse sendUnchecked(HttpRequest request) {
        try {
            return exchange(request);
        } catch (IOException e) {
            throw failure(request, e);
        }
    }

    private CommandFailure failure(HttpRequest request, IOException e) {
        if (Thread.currentThread().isInterrupted()) {
            return new CommandFailure(Exit.UNKNOWN, "interrupted");
        }
        String line = NodeHttp.describe(url(), e);
        if (e instanceof SSLHandshakeException || e.getCause() instanceof SSLHandshakeException) {
            line += " (see --tls-ca, and --tls-cert if the node asks for one)";
        }
        return e instanceof NotSent || request.isRead()
                ? new CommandFailure(Exit.REJECTED, line)
                : new CommandFailure(Exit.UNKNOWN, "unknown whether it is applied: " + line);
    }

    /** Returns a response of any status. Retries at the next node only when that is safe. */
    public HttpResponse exchange(HttpRequest request) throws IOException {
        for (int others = nodes.all().size() - 1; ; others--) {
            URI node = url();
            try {
                HttpResponse response = http.send(node, request, timeout.plus(GRACE));
                if (others == 0 || response.status() != UNAVAILABLE) return response;
            } catch (IOException e) {
                if (others == 0 || !(e instanceof NotSent || request.isRead())) throw e;
            }
            nodes.leave(node);
        }
    }

    /** Opens a streaming response. */
    public HttpStream open(HttpRequest request) throws IOException {
        return http.open(url(), request, timeout.plus(GRACE));
    }

    public ChangeStream watch(String prefix, OptionalLong from, ChangeStream.Listener listener) {
        HttpRequest watch = request("/v1/watch?prefix=" + escaped(prefix));
        return new ChangeStream(http, nodes, watch, from, listener);
    }

    /** Calls {@link #sendUnchecked} concurrently, and returns the responses in request order. */
    public List<HttpResponse> sendAllUnchecked(List<HttpRequest> requests) {
        try {
            List<CompletableFuture<HttpResponse>> pending =
                    requests.stream()
                            .map(
                                    r ->
                                            CompletableFuture.supplyAsync(
                                                    () -> sendUnchecked(r), threads))
                            .toList();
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

    /** Returns a successful response unchanged, and otherwise throws like {@link #send}. */
    public HttpResponse requireOk(HttpResponse response) {
        if (response.isOk()) return response;
        String detail =
                NO_LEADER.contains(response.status())
                        ? noQuorum().orElseGet(() -> detail(response))
                        : detail(response);
        if (response.status() == UNAUTHORIZED) {
            throw new CommandFailure(
                    Exit.REJECTED, "access denied: " + detail + " (see --http-token-file)");
        }
        String outcome = Json.problem(response.body()).path("outcome").asText("unknown");
        boolean unknown = outcome.equals("unknown");
        throw unknown
                ? new CommandFailure(Exit.UNKNOWN, "unknown whether it is applied: " + detail)
                : new CommandFailure(Exit.REJECTED, detail);
    }

    /** A message if the node reports that the group has no quorum. */
    public Optional<String> noQuorum() {
        try {
            HttpResponse cluster = http.send(url(), request("/v1/cluster"), QUORUM_CHECK_TIMEOUT);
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

    /** Older nodes, and groups before their bootstrap, report no voters. */
    private static boolean isVoter(JsonNode replica, Set<String> named) {
        return named.isEmpty()
                ? !replica.path("role").asText().equals("learner")
                : named.contains(replica.path("replica").asText());
    }
}
