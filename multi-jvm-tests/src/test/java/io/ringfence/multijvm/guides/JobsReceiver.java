package io.ringfence.multijvm.guides;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.zip.GZIPInputStream;

/** The webhook of the job queue, and the collector of its spans in Zipkin's format. */
final class JobsReceiver implements AutoCloseable {
    private final Map<String, Integer> statuses = new ConcurrentHashMap<>();
    private final Set<String> received = ConcurrentHashMap.newKeySet();
    private final Queue<JsonNode> spans = new ConcurrentLinkedQueue<>();
    private final HttpServer server;

    JobsReceiver() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext(
                "/webhook",
                call -> {
                    String job = body(call).path("id").asText();
                    int status = statuses.getOrDefault(job, 204);
                    if (status == 0) return;
                    if (status == 204) received.add(job);
                    respond(call, status);
                });
        server.createContext(
                "/spans",
                call -> {
                    body(call).forEach(spans::add);
                    respond(call, 202);
                });
        server.start();
    }

    private static JsonNode body(HttpExchange call) throws IOException {
        boolean zipped = "gzip".equals(call.getRequestHeaders().getFirst("Content-Encoding"));
        return new ObjectMapper()
                .readTree(
                        zipped
                                ? new GZIPInputStream(call.getRequestBody())
                                : call.getRequestBody());
    }

    private static void respond(HttpExchange call, int status) throws IOException {
        call.sendResponseHeaders(status, -1);
        call.close();
    }

    /** The application's options for this receiver. */
    String options() {
        return (" --jobs.webhook=%s/webhook --management.zipkin.tracing.endpoint=%<s/spans"
                        + " --management.zipkin.tracing.export.enabled=true")
                .formatted("http://127.0.0.1:" + server.getAddress().getPort());
    }

    /**
     * @param status 0 for no response
     */
    void answer(String job, int status) {
        statuses.put(job, status);
    }

    Set<String> received() {
        return received;
    }

    /** Each as "NAME on NODE". */
    List<String> spans(String trace) {
        return spans.stream()
                .filter(span -> span.path("traceId").asText().equals(trace))
                .map(
                        span ->
                                span.path("name").asText()
                                        + " on "
                                        + span.at("/localEndpoint/serviceName").asText())
                .toList();
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
