package io.ringfence.app.internal.demo;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.internal.client.Connections;
import io.ringfence.internal.client.HttpRequest;
import io.ringfence.internal.client.HttpResponse;
import io.ringfence.internal.client.JsonTrees;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Polls demo nodes over HTTP. */
final class NodeProbe {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final Connections connections = new Connections(Optional.empty());

    record Leadership(String replica, long epoch) {}

    /** Whether a node can serve linearizable requests, with a description of its state. */
    record Readiness(boolean ready, String description) {}

    Readiness readiness(DemoNode node) {
        if (!node.alive()) return new Readiness(false, "is not running");
        Optional<HttpResponse> response = get(node, "/health/ready");
        if (response.isEmpty()) return new Readiness(false, "is starting");
        if (response.get().isOk()) return new Readiness(true, "is ready");
        String reason =
                JsonTrees.readOrMissing(response.get().body()).path("detail").asText("not ready");
        return new Readiness(false, "is not ready (" + reason + ")");
    }

    /** The leader as the node knows it; empty if the group is not serving, or the node is down. */
    Optional<Leadership> leadership(DemoNode node) {
        Optional<HttpResponse> response = get(node, "/v1/status").filter(HttpResponse::isOk);
        if (response.isEmpty()) return Optional.empty();
        JsonNode status = JsonTrees.readOrMissing(response.get().body());
        JsonNode serving = status.path("serving");
        String leader = status.path("leader").asText("");
        boolean serves = serving.path("state").asText().equals("serving") && !leader.isEmpty();
        return serves
                ? Optional.of(new Leadership(leader, serving.path("epoch").asLong()))
                : Optional.empty();
    }

    /** Exercises the common routes, and returns false if the group is not serving yet. */
    boolean exercise(DemoNode node) {
        HttpRequest write = HttpRequest.get("/v1/registry/a").as("PUT");
        boolean written =
                send(node, write.body("b".getBytes(StandardCharsets.UTF_8)))
                        .filter(HttpResponse::isOk)
                        .isPresent();
        for (String path : List.of("/v1/registry/a", "/", "/metrics")) get(node, path);
        return written && leadership(node).isPresent();
    }

    /** Requests a leadership transfer, and returns whether it completed. */
    boolean transfer(DemoNode via, DemoNode to) {
        if (!readiness(via).ready()) return false;
        String body = "{\"to\":\"" + to.replica() + "\"}";
        HttpRequest transfer = HttpRequest.get("/v1/leader/transfer").as("POST");
        return send(via, transfer.body(body.getBytes(StandardCharsets.UTF_8)))
                .filter(HttpResponse::isOk)
                .isPresent();
    }

    private Optional<HttpResponse> get(DemoNode node, String path) {
        return send(node, HttpRequest.get(path));
    }

    private Optional<HttpResponse> send(DemoNode node, HttpRequest request) {
        try {
            return Optional.of(connections.send(node.url(), request, TIMEOUT));
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}
