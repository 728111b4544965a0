package io.ringfence.sample;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ringfence.api.Outcome;
import io.ringfence.machines.LeaseCommand;
import io.ringfence.machines.LeaseCommand.Acquire;
import io.ringfence.machines.LeaseCommand.Renew;
import io.ringfence.machines.LeaseReply;
import io.ringfence.machines.LeaseReply.Fenced;
import io.ringfence.machines.LeaseReply.Granted;
import io.ringfence.machines.LeaseReply.Held;
import io.ringfence.protocol.EntryId;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;

/** Leases over HTTP, trying one node after another. */
final class LeasesOverHttp {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final HttpClient http =
            HttpClient.newBuilder()
                    .version(HttpClient.Version.HTTP_1_1)
                    .connectTimeout(Duration.ofSeconds(1))
                    .build();
    private final List<Integer> ports;
    private final AtomicInteger turn = new AtomicInteger();

    LeasesOverHttp(List<Integer> ports) {
        this.ports = List.copyOf(ports);
    }

    CompletionStage<Outcome<LeaseReply>> submit(LeaseCommand command, Duration within) {
        int port = ports.get(turn.getAndIncrement() % ports.size());
        String target =
                "http://127.0.0.1:%d/v1/leases/%s?timeout=%dms"
                        .formatted(port, command.name(), within.toMillis());
        HttpRequest request =
                HttpRequest.newBuilder(URI.create(target))
                        .timeout(within.plus(within))
                        .method(
                                command instanceof Acquire ? "POST" : "PUT",
                                BodyPublishers.ofString(body(command).toString()))
                        .build();
        return http.sendAsync(request, BodyHandlers.ofByteArray())
                .handle(
                        (answer, failure) ->
                                failure == null
                                        ? outcome(answer)
                                        : new Outcome.Unknown<>(failure.toString()));
    }

    private static ObjectNode body(LeaseCommand command) {
        ObjectNode body = JSON.createObjectNode();
        if (command instanceof Acquire c) {
            body.put("holder", c.holder()).put("ttlMillis", c.ttlMillis());
        } else if (command instanceof Renew c) {
            body.put("ttlMillis", c.ttlMillis().orElseThrow());
            body.putObject("token")
                    .put("epoch", c.token().epoch().value())
                    .put("index", c.token().index().value());
        } else throw new IllegalArgumentException("not asked for here: " + command);
        return body;
    }

    private static Outcome<LeaseReply> outcome(HttpResponse<byte[]> answer) {
        try {
            JsonNode json = JSON.readTree(answer.body());
            if (answer.statusCode() == 200) return done(granted(json));
            return switch (json.path("outcome").asText()) {
                case "held" -> done(held(json));
                case "fenced" -> done(new Fenced(Optional.empty()));
                default -> new Outcome.Unknown<>(json.toString());
            };
        } catch (IOException e) {
            return new Outcome.Unknown<>(e.toString());
        }
    }

    private static Granted granted(JsonNode json) {
        JsonNode token = json.required("token");
        EntryId id =
                EntryId.of(
                        token.required("epoch").longValue(), token.required("index").longValue());
        return new Granted(id, json.required("expiresInMillis").longValue());
    }

    private static Held held(JsonNode json) {
        return new Held(
                json.required("holder").asText(), json.required("expiresInMillis").longValue());
    }

    /** Not every HTTP response names its entry, and no caller here needs it. */
    private static Outcome<LeaseReply> done(LeaseReply reply) {
        return new Outcome.Done<>(reply, EntryId.ZERO);
    }
}
