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

/** Makes the requests of commands, and turns what goes wrong into a line and an exit code. */
public final class NodeCalls {
    /** How much longer than its timeout a node may take to answer. */
    private static final Duration GRACE = Duration.ofSeconds(5);

    private static final int UNAUTHORIZED = 401;
    private static final int UNAVAILABLE = 503;

    /** Why these come, the node may know better. */
    private static final Set<Integer> NO_LEADER = Set.of(503, 504);

    private static final Duration QUORUM = Duration.ofSeconds(3);

    /** Requests under way at a time; more do not make it faster. */
    private static final int TOGETHER = 16;

    private final Nodes nodes;
    private final Duration timeout;
    private final NodeHttp http;
    private final ThreadPoolExecutor threads =
            new ThreadPoolExecutor(
                    TOGETHER, TOGETHER, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>());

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

    /** A get of a key; its slashes stay slashes, all else is escaped. */
    public HttpRequest key(String key) {
        return request("/v1/registry/" + escaped(key).replace("%2F", "/"));
    }

    public HttpRequest put(String key, byte[] value) {
        return key(key).header("Content-Type", "application/octet-stream").as("PUT").body(value);
    }

    public static String escaped(String text) {
        return HttpRequest.escaped(text.getBytes(StandardCharsets.UTF_8));
    }

    /** A get, to be made into whatever is wanted. */
    public HttpRequest request(String path) {
        return HttpRequest.get(path).query("timeout=" + timeout.toMillis() + "ms");
    }

    /** One with JSON as its body. */
    public HttpRequest json(String method, String path, JsonNode body) {
        return request(path)
                .header("Content-Type", "application/json")
                .as(method)
                .body(Json.text(body).getBytes(StandardCharsets.UTF_8));
    }

    /** The node that was asked last. */
    public URI url() {
        return nodes.current();
    }

    /**
     * The answer, if it is a good one.
     *
     * @throws CommandFailure otherwise, with the exit code that tells whether anything was applied
     */
    public HttpResponse send(HttpRequest request) {
        return good(answer(request));
    }

    /**
     * The answer, whatever it says.
     *
     * @throws CommandFailure when there is none
     */
    public HttpResponse answer(HttpRequest request) {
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

    /** The answer, whatever it says. Goes on to the next node only when that is safe. */
    public HttpResponse exchange(HttpRequest request) throws IOException {
        for (int others = nodes.all().size() - 1; ; others--) {
            URI node = url();
            try {
                HttpResponse answer = http.send(node, request, timeout.plus(GRACE));
                if (others == 0 || answer.status() != UNAVAILABLE) return answer;
            } catch (IOException e) {
                if (others == 0 || !(e instanceof NotSent || request.isRead())) throw e;
            }
            nodes.leave(node);
        }
    }

    /** An answer that goes on for as long as the node likes. */
    public HttpStream open(HttpRequest request) throws IOException {
        return http.open(url(), request, timeout.plus(GRACE));
    }

    public ChangeStream watch(String prefix, OptionalLong from, ChangeStream.Listener listener) {
        HttpRequest watch = request("/v1/watch?prefix=" + escaped(prefix));
        return new ChangeStream(http, nodes, watch, from, listener);
    }

    /**
     * The answers to requests that are under way at the same time, in their order.
     *
     * @throws CommandFailure when one has none
     */
    public List<HttpResponse> answers(List<HttpRequest> requests) {
        try {
            List<CompletableFuture<HttpResponse>> begun =
                    requests.stream()
                            .map(r -> CompletableFuture.supplyAsync(() -> answer(r), threads))
                            .toList();
            return begun.stream().map(CompletableFuture::join).toList();
        } catch (CompletionException e) {
            if (e.getCause() instanceof CommandFailure failure) throw failure;
            throw e;
        }
    }

    /** The sentence of a refusal. */
    public static String detail(HttpResponse answer) {
        return Json.problem(answer.body()).path("detail").asText("HTTP status " + answer.status());
    }

    /**
     * The same answer, if it is a good one.
     *
     * @throws CommandFailure as {@link #send}
     */
    public HttpResponse good(HttpResponse answer) {
        if (answer.isOk()) return answer;
        String detail =
                NO_LEADER.contains(answer.status())
                        ? noQuorum().orElseGet(() -> detail(answer))
                        : detail(answer);
        if (answer.status() == UNAUTHORIZED) {
            throw new CommandFailure(
                    Exit.REJECTED, "access denied: " + detail + " (see --http-token-file)");
        }
        String outcome = Json.problem(answer.body()).path("outcome").asText("unknown");
        boolean unknown = outcome.equals("unknown");
        throw unknown
                ? new CommandFailure(Exit.UNKNOWN, "unknown whether it is applied: " + detail)
                : new CommandFailure(Exit.REJECTED, detail);
    }

    /** That too few replicas answer, if that is so as far as this node knows. */
    public Optional<String> noQuorum() {
        try {
            HttpResponse cluster = http.send(url(), request("/v1/cluster"), QUORUM);
            return cluster.isOk() ? noQuorum(Json.of(cluster)) : Optional.empty();
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /**
     * A sentence for people when too few replicas answer.
     *
     * @param cluster as {@code /v1/cluster} tells it
     */
    public static Optional<String> noQuorum(JsonNode cluster) {
        Set<String> named = new TreeSet<>();
        for (JsonNode voter : cluster.path("members").path("voters")) named.add(voter.asText());
        List<JsonNode> voters = new ArrayList<>();
        for (JsonNode replica : cluster.path("replicas")) {
            if (isVoter(replica, named)) voters.add(replica);
        }
        List<JsonNode> answering =
                voters.stream().filter(each -> each.path("reachable").asBoolean(true)).toList();
        boolean served =
                answering.stream()
                        .map(each -> each.path("serving").path("state").asText())
                        .anyMatch("serving"::equals);
        return served || 2 * answering.size() > voters.size() || voters.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "no quorum: %d of %d replicas answer"
                                .formatted(answering.size(), voters.size()));
    }

    /** Before the group is founded, and from older nodes, no voters are named. */
    private static boolean isVoter(JsonNode replica, Set<String> named) {
        return named.isEmpty()
                ? !replica.path("role").asText().equals("learner")
                : named.contains(replica.path("replica").asText());
    }
}
