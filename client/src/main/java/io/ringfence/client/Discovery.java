package io.ringfence.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.internal.client.HttpRequest;
import io.ringfence.internal.client.NodeHttp;
import io.ringfence.internal.client.Nodes;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Periodically fetches the addresses of the group's nodes, in the background. */
final class Discovery {
    private static final Duration INTERVAL = Duration.ofSeconds(30);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Set<String> LOOPBACK = Set.of("localhost", "127.0.0.1", "[::1]");

    /** The suffix that selects a group in the address of a node that hosts several. */
    private static final Pattern GROUP = Pattern.compile("/groups/[^/]+$");

    private final NodeHttp http;
    private final Nodes nodes;
    private final boolean enabled;
    private final AtomicLong dueNanos = new AtomicLong(System.nanoTime());

    Discovery(NodeHttp http, Nodes nodes, boolean enabled) {
        this.http = http;
        this.nodes = nodes;
        this.enabled = enabled;
    }

    /** Queries the node, which has just responded, if a refresh is due. */
    void refreshIfDue(URI node) {
        long now = System.nanoTime();
        long due = dueNanos.get();
        if (!enabled || now - due < 0) return;
        if (!dueNanos.compareAndSet(due, now + INTERVAL.toNanos())) return;
        Thread thread = new Thread(() -> fetch(node), "ringfence-discovery");
        thread.setDaemon(true);
        thread.start();
    }

    private void fetch(URI node) {
        try {
            learn(
                    node,
                    new Response(http.send(node, HttpRequest.get("/v1/cluster"), TIMEOUT)).json());
        } catch (IOException e) {
            // The client keeps its known nodes until the next refresh.
        }
    }

    private void learn(URI node, JsonNode json) {
        // The response contains node addresses without this client's group suffix.
        Matcher named = GROUP.matcher(node.getRawPath());
        String group = named.find() ? named.group() : "";
        List<URI> discovered = new ArrayList<>();
        for (JsonNode replica : json.path("replicas")) {
            String page = replica.path("process").path("page").asText("");
            if (isUsable(page, node)) discovered.add(URI.create(Nodes.address(page) + group));
        }
        if (!discovered.isEmpty()) nodes.learn(discovered);
    }

    /**
     * Rejects a different scheme, so that a node cannot make the client send its token without TLS,
     * and a loopback address that a remote node reports.
     */
    static boolean isUsable(String page, URI node) {
        if (!page.startsWith(node.getScheme() + "://")) return false;
        try {
            boolean local = LOOPBACK.contains(Nodes.address(page).getHost());
            return !local || LOOPBACK.contains(node.getHost());
        } catch (IllegalArgumentException malformed) {
            return false;
        }
    }
}
