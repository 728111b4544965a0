package io.ringfence.http;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.ringfence.PartitionStatus;
import io.ringfence.ReplicaStatus;
import io.ringfence.http.internal.server.ServingLog;
import io.ringfence.http.internal.status.PageRoutes;
import io.ringfence.http.internal.status.PartitionsJson;
import io.ringfence.http.internal.status.PartitionsStatus;
import io.ringfence.http.internal.status.StatusJson;
import io.ringfence.internal.node.partition.NodeReport;
import io.ringfence.internal.node.partition.PartitionsView;
import io.ringfence.internal.replica.config.FailoverBound;
import io.ringfence.protocol.internal.partition.Placement;
import io.ringfence.protocol.internal.partition.Row;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** Serves the status page, with whatever group state a test supplies. */
final class CannedNode implements AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final FailoverBound BOUND = new FailoverBound(1_000, 800, 300, 0);
    private static final String METRICS =
            """
            # TYPE ringfence_request_latency_seconds histogram
            ringfence_request_latency_seconds_bucket{kind="command",outcome="done",le="0.005"} %1$d
            ringfence_request_latency_seconds_bucket{kind="command",outcome="done",le="+Inf"} %1$d
            ringfence_request_latency_seconds_count{kind="command",outcome="done"} %1$d
            ringfence_keys 12034
            ringfence_leases 1
            """;

    private final HttpServer server;
    private volatile List<ReplicaStatus> replicas;
    private final ServingLog log = new ServingLog();
    private volatile String refusal = "";
    private volatile String token = "";
    private volatile Optional<PartitionsStatus> partitions = Optional.empty();
    private long asked;

    CannedNode(List<ReplicaStatus> replicas) throws IOException {
        this.replicas = replicas;
        server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.createContext("/", this::answer);
        server.start();
    }

    String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort() + "/";
    }

    void shows(List<ReplicaStatus> now) {
        replicas = now;
    }

    /** The replicas become those of the table. Each partition has a replica on each node. */
    void showsPartitions(List<PartitionStatus> all) {
        SortedMap<String, Placement.Host> hosts = new TreeMap<>();
        Map<String, NodeReport> reports = new TreeMap<>();
        for (ReplicaStatus each : replicas) {
            hosts.put(each.replica(), new Placement.Host("", false));
            if (!each.reachable()) continue;
            List<NodeReport.Replica> own =
                    all.stream().map(p -> report(p, each.replica())).toList();
            reports.put(each.replica(), new NodeReport("", 1 << 20, 1 << 30, 0, own, 0, ""));
        }
        Row row = new Row(List.copyOf(hosts.keySet()), Optional.empty(), true, 0, 0);
        Placement table =
                new Placement(
                        1,
                        hosts,
                        Collections.nCopies(all.size(), row),
                        new TreeMap<>(),
                        new TreeMap<>(),
                        0);
        PartitionsView view = new PartitionsView(table, reports, reports.keySet(), Set.of());
        partitions =
                Optional.of(
                        new PartitionsStatus(
                                "g", view, all, replicas, replicas.get(0).serving(), List.of()));
    }

    private static NodeReport.Replica report(PartitionStatus partition, String node) {
        long epoch =
                partition
                        .leader()
                        .filter(leader -> leader.replica().equals(node))
                        .map(ReplicaStatus::term)
                        .orElse(0L);
        return new NodeReport.Replica(
                partition.partition(),
                "",
                partition.leader().isPresent(),
                epoch,
                0,
                -1,
                NodeReport.Backlog.NONE,
                false,
                false,
                0);
    }

    /** Rejects further requests with that reason, as a node without a group does. */
    void rejectWith(String reason) {
        refusal = reason;
    }

    /** Requires that token from now on. */
    void requireToken(String now) {
        token = now;
    }

    @Override
    public void close() {
        server.stop(0);
    }

    private void answer(HttpExchange exchange) throws IOException {
        String path = exchange.getRequestURI().getPath();
        boolean api = path.startsWith("/v1/");
        String shown = exchange.getRequestHeaders().getFirst("Authorization");
        if (api && !token.isEmpty() && !("Bearer " + token).equals(shown)) {
            send(exchange, 401, "application/problem+json", json(Map.of("detail", "no token")));
            return;
        }
        if (api && !refusal.isEmpty()) {
            send(exchange, 503, "application/problem+json", json(Map.of("detail", refusal)));
            return;
        }
        switch (path) {
            case "/" -> send(exchange, 200, "text/html", PageRoutes.bytesOf("index.html"));
            case "/v1/cluster" -> send(exchange, 200, "application/json", json(cluster()));
            case "/v1/status" -> send(exchange, 200, "application/json", own());
            case "/v1/partitions" -> send(exchange, 200, "application/json", json(placement()));
            case "/metrics" -> send(exchange, 200, "text/plain", metrics());
            default -> file(exchange, path.substring("/page/".length()));
        }
    }

    private Map<String, Object> cluster() {
        return partitions
                .map(PartitionsStatus::cluster)
                .orElseGet(() -> StatusJson.of(replicas, replicas.get(0).serving()));
    }

    private Map<String, Object> placement() {
        PartitionsStatus all = partitions.orElseThrow();
        return new PartitionsJson(all.group(), all.view())
                .of(all.view().partitions(), all.health());
    }

    private byte[] own() throws IOException {
        Map<String, Object> body = StatusJson.of(replicas.get(0));
        body.put("failoverBound", StatusJson.of(BOUND));
        log.note(replicas.get(0).serving());
        body.put("history", StatusJson.history(log.changes(), System.nanoTime()));
        partitions.ifPresent(all -> body.putAll(all.summary().and("partitioned", true)));
        return json(body);
    }

    private synchronized byte[] metrics() {
        asked += 100;
        return METRICS.formatted(asked).getBytes(StandardCharsets.UTF_8);
    }

    private static byte[] json(Object body) throws IOException {
        return JSON.writeValueAsBytes(body);
    }

    private static void file(HttpExchange exchange, String name) throws IOException {
        String type = name.endsWith(".css") ? "text/css" : "text/javascript";
        send(exchange, 200, type, PageRoutes.bytesOf(name));
    }

    private static void send(HttpExchange exchange, int status, String type, byte[] body)
            throws IOException {
        exchange.getResponseHeaders().set("Content-Type", type + "; charset=utf-8");
        PageRoutes.HEADERS.forEach(exchange.getResponseHeaders()::set);
        exchange.sendResponseHeaders(status, body.length);
        exchange.getResponseBody().write(body);
        exchange.close();
    }
}
