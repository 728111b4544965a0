package io.ringfence.multijvm.harness;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ringfence.multijvm.harness.HttpTransport.Response;
import io.ringfence.multijvm.harness.Registry.Page;
import io.ringfence.multijvm.harness.Registry.Value;
import io.ringfence.multijvm.harness.Registry.Written;
import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.function.Function;
import org.apache.hc.client5.http.ConnectTimeoutException;
import org.apache.hc.client5.http.classic.methods.HttpUriRequestBase;
import org.apache.hc.core5.http.NoHttpResponseException;
import org.apache.hc.core5.http.io.entity.ByteArrayEntity;

/**
 * A client of one node, which never retries. Thread-safe.
 *
 * @param within how long the node waits for an outcome
 * @param access the transport and the credentials
 */
public record NodeClient(URI base, Duration within, ClientAccess access) {
    /** The start of the reason of an unknown outcome, if the node closed the connection. */
    public static final String CLOSED = "the connection was closed";

    /** How late a response may be before the node counts as unresponsive. */
    private static final Duration GRACE = Duration.ofSeconds(3);

    private static final ObjectMapper JSON = new ObjectMapper();

    /** A thread for each request whose caller does not wait. */
    private static final Executor WAITING = Executors.newCachedThreadPool();

    public static NodeClient at(int port, ClientAccess access) {
        URI base = URI.create(access.scheme() + "://127.0.0.1:" + port);
        return new NodeClient(base, Duration.ofSeconds(5), access);
    }

    public NodeClient within(Duration timeout) {
        return new NodeClient(base, timeout, access);
    }

    public Answer<Written> put(String key, String value) {
        return put(key, value, Condition.NONE);
    }

    public Answer<Written> put(String key, String value, Condition condition) {
        HttpUriRequestBase request = request("PUT", keyPath(key), value);
        condition.addTo(request);
        return exchange(request, NodeClient::written);
    }

    /** An asynchronous put. */
    public CompletableFuture<Answer<Written>> putLater(String key, String value) {
        return CompletableFuture.supplyAsync(() -> put(key, value), WAITING);
    }

    /** A write of a session, which is applied once. */
    public Answer<Written> put(String key, String value, Ticket ticket) {
        HttpUriRequestBase request = request("PUT", keyPath(key), value);
        ticket.addTo(request);
        return exchange(request, NodeClient::written);
    }

    /** Opens a session, and returns its id. */
    public Answer<String> openSession() {
        return exchange(
                request("POST", "/v1/sessions", ""), r -> json(r).required("id").textValue());
    }

    /** A missing key is rejected with 404. */
    public Answer<Value> get(String key) {
        return exchange(request("GET", keyPath(key), ""), Value::of);
    }

    /**
     * @param consistency as in the query string, such as {@code at-least&index=7}
     */
    public Answer<Value> get(String key, String consistency) {
        return exchange(
                request("GET", keyPath(key) + "?consistency=" + consistency, ""), Value::of);
    }

    public Answer<Written> delete(String key, Condition condition) {
        HttpUriRequestBase request = request("DELETE", keyPath(key), "");
        condition.addTo(request);
        return exchange(request, NodeClient::written);
    }

    /** The first keys with that prefix. */
    public Answer<Page> list(String prefix, int limit) {
        return page(prefix, "", limit, "linearizable");
    }

    /** All keys with that prefix, page after page. */
    public List<Registry.Item> listAll(String prefix) {
        return listAll(prefix, "linearizable");
    }

    /**
     * @param consistency as in the query string
     */
    public List<Registry.Item> listAll(String prefix, String consistency) {
        List<Registry.Item> all = new ArrayList<>();
        Page page;
        do {
            String after = all.isEmpty() ? "" : all.get(all.size() - 1).key();
            page = page(prefix, after, 1_000, consistency).done();
            all.addAll(page.items());
        } while (page.more());
        return all;
    }

    private Answer<Page> page(String prefix, String after, int limit, String consistency) {
        String query =
                "prefix=%s&after=%s&limit=%d&consistency=%s"
                        .formatted(encode(prefix), encode(after), limit, consistency);
        return exchange(request("GET", "/v1/registry?" + query, ""), r -> Page.of(json(r)));
    }

    /** The node's own replica, as it sees itself. */
    public Answer<ReplicaView> status() {
        return exchange(request("GET", "/v1/status", ""), r -> ReplicaView.of(json(r)));
    }

    /** Makes every replica take a snapshot, and returns its index. */
    public Answer<Long> snapshot() {
        return exchange(
                request("POST", "/v1/snapshot", ""), r -> json(r).required("index").longValue());
    }

    /** Posts to {@code /v1/leader/ACTION}, and returns the resulting leader. */
    public Answer<Leadership> lead(String action, String body) {
        return exchange(request("POST", "/v1/leader/" + action, body), r -> Leadership.of(json(r)));
    }

    /** Every replica as this node knows it. */
    public Answer<List<ReplicaView>> cluster() {
        return exchange(request("GET", "/v1/cluster", ""), NodeClient::replicas);
    }

    private static List<ReplicaView> replicas(Response response) {
        List<ReplicaView> replicas = new ArrayList<>();
        json(response).required("replicas").forEach(r -> replicas.add(ReplicaView.of(r)));
        return replicas;
    }

    /** The metrics, in the Prometheus text format. */
    public Answer<String> metrics() {
        return exchange(request("GET", "/metrics", ""), NodeClient::text);
    }

    /** An arbitrary request. */
    public Answer<JsonNode> raw(String method, String target, byte[] body, String... headers) {
        HttpUriRequestBase request = request(method, target, body);
        for (int i = 0; i < headers.length; i += 2) request.addHeader(headers[i], headers[i + 1]);
        return exchange(request, NodeClient::json);
    }

    private static Written written(Response response) {
        return Written.of(json(response));
    }

    private static String keyPath(String key) {
        return "/v1/registry/" + encode(key).replace("+", "%20");
    }

    private static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }

    private HttpUriRequestBase request(String method, String target, String body) {
        return request(method, target, body.getBytes(StandardCharsets.UTF_8));
    }

    private HttpUriRequestBase request(String method, String target, byte[] body) {
        String wait = (target.contains("?") ? "&" : "?") + "timeout=" + within.toMillis() + "ms";
        URI whole = URI.create(base + target + wait);
        HttpUriRequestBase request = new HttpUriRequestBase(method, whole);
        if (body.length > 0) request.setEntity(new ByteArrayEntity(body, null));
        access.token().ifPresent(t -> request.addHeader("Authorization", "Bearer " + t));
        return request;
    }

    private <T> Answer<T> exchange(HttpUriRequestBase request, Function<Response, T> reading) {
        try {
            return answer(access.http().send(request, within.plus(GRACE)), reading);
        } catch (ConnectException | ConnectTimeoutException e) {
            return new Answer.Rejected<>(Answer.UNREACHED, "not connected: " + e, JSON.nullNode());
        } catch (NoHttpResponseException | SocketException e) {
            return new Answer.Unknown<>(CLOSED + ": " + e);
        } catch (IOException e) {
            return new Answer.Unknown<>(e.toString());
        }
    }

    /** An error response without an outcome violates the API contract. */
    private static <T> Answer<T> answer(Response response, Function<Response, T> reading) {
        if (response.status() / 100 == 2) return new Answer.Done<>(reading.apply(response));
        JsonNode problem = json(response);
        String detail = problem.path("detail").asText();
        return switch (problem.path("outcome").asText()) {
            case "rejected", "held", "fenced" ->
                    new Answer.Rejected<>(response.status(), detail, problem);
            case "unknown" -> new Answer.Unknown<>(response.status() + " " + detail);
            default ->
                    throw new AssertionError("no outcome in " + response.status() + ": " + problem);
        };
    }

    private static JsonNode json(Response response) {
        try {
            return JSON.readTree(response.body());
        } catch (JsonProcessingException e) {
            throw new AssertionError("no JSON in " + response.status() + ": " + text(response), e);
        } catch (IOException e) {
            throw new AssertionError("no JSON in " + response.status(), e);
        }
    }

    private static String text(Response response) {
        return new String(response.body(), StandardCharsets.UTF_8);
    }
}
