package io.ringfence.http.internal.routes;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.HostedPartitions;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.Internals;
import io.ringfence.http.internal.message.Json;
import io.ringfence.http.internal.message.JsonObject;
import io.ringfence.http.internal.message.Problem;
import io.ringfence.http.internal.message.Refusal;
import io.ringfence.http.internal.message.Response;
import io.ringfence.http.internal.server.Access;
import io.ringfence.http.internal.server.Body;
import io.ringfence.http.internal.server.HttpSettings;
import io.ringfence.http.internal.server.Request;
import io.ringfence.http.internal.server.Requests;
import io.ringfence.http.internal.server.Routes;
import io.ringfence.internal.node.calls.Purge;
import io.ringfence.internal.node.calls.Rewrite;
import io.ringfence.protocol.Payload;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * {@code /v1/purge}, {@code /v1/erase} and {@code /v1/rewrite}: respond with a line of progress
 * each second, and last with the outcome.
 */
record PurgeRoute(HttpSettings settings, HostedPartitions<?, ?> hosted) {
    private static final Body.Limit BODY = Body.Limit.of("the keys of an erasure", 2 << 20);
    private static final String FORM =
            "the body must list the keys of each kind, as in {\"customer\":[\"ann\"]}";
    private static final long SECONDS_DEFAULT = 1_800;
    private static final long SECONDS_MAX = 86_400;

    void addTo(Routes routes) {
        routes.on("POST", "/v1/purge", Access.ADMIN, this::purge);
        if (!Internals.of(hosted).kindNames().isEmpty()) {
            routes.on("POST", "/v1/erase", Access.ADMIN, this::erase);
            routes.on("POST", "/v1/rewrite", Access.ADMIN, this::rewrite);
        }
    }

    private CompletionStage<Response> purge(Request request) {
        Purge purge = Internals.of(hosted).startPurge(within(request));
        return CompletableFuture.completedFuture(lines(purge, PurgeRoute::purged));
    }

    private static JsonObject purged(Purge.Report report) {
        return JsonObject.with("outcome", "done").and("remaining", report.remaining());
    }

    /** A key may be personal data, so neither the URL nor the audit log has it. */
    private CompletionStage<Response> erase(Request request) {
        Duration within = within(request);
        return request.body(BODY, Requests.timeout(request, settings))
                .thenApply(body -> erase(request, keys(Json.read(body.toByteArray())), within));
    }

    private Response erase(Request request, Map<String, List<String>> keys, Duration within) {
        Purge erasure = Refusal.validated(() -> Internals.of(hosted).startErasure(keys, within));
        for (var kind : keys.entrySet()) {
            request.caller()
                    .audit(
                            "erases %s keys of the kind %s"
                                    .formatted(kind.getValue().size(), kind.getKey()));
        }
        return lines(erasure, PurgeRoute::erased);
    }

    private static Map<String, List<String>> keys(JsonNode body) {
        if (!body.isObject()) throw Refusal.badRequest(FORM);
        Map<String, List<String>> keys = new LinkedHashMap<>();
        for (var kind : body.properties()) {
            List<String> all = new ArrayList<>();
            kind.getValue().forEach(key -> all.add(key.textValue()));
            if (!kind.getValue().isArray() || all.contains(null)) throw Refusal.badRequest(FORM);
            keys.put(kind.getKey(), all);
        }
        return keys;
    }

    private static JsonObject erased(Purge.Report report) {
        return ended(report)
                .and("outOfReach", report.outOfReach())
                .and("historyRows", report.historyRows());
    }

    private CompletionStage<Response> rewrite(Request request) {
        String kind = request.query("kind").orElse("");
        Rewrite.Goal goal =
                switch (request.query("goal").orElse("convert")) {
                    case "convert" -> Rewrite.Goal.CONVERT;
                    case "remove" -> Rewrite.Goal.REMOVE;
                    case "reopen" -> Rewrite.Goal.REOPEN;
                    default -> throw Refusal.badRequest("goal must be convert, remove or reopen");
                };
        Duration within = within(request);
        Purge rewrite =
                Refusal.validated(() -> Internals.of(hosted).startRewrite(kind, goal, within));
        int revision = Internals.of(hosted).kind(kind).orElseThrow().states().last();
        return CompletableFuture.completedFuture(
                lines(rewrite, report -> ended(report).and("revision", revision)));
    }

    private static JsonObject ended(Purge.Report report) {
        return JsonObject.with("outcome", report.remaining().isEmpty() ? "done" : "incomplete")
                .and("remaining", report.remaining())
                .and("entities", report.entities());
    }

    private static Response lines(Purge purge, Function<Purge.Report, JsonObject> last) {
        return Response.of("application/x-ndjson", new Lines(purge, last));
    }

    private static Duration within(Request request) {
        long seconds = Requests.number(request, "seconds").orElse(SECONDS_DEFAULT);
        if (seconds < 1 || seconds > SECONDS_MAX) {
            throw Refusal.badRequest(
                    "seconds is %d, but must be from 1 to %d".formatted(seconds, SECONDS_MAX));
        }
        return Duration.ofSeconds(seconds);
    }

    private static final class Lines implements Response.Stream {
        private final Purge purge;
        private final Function<Purge.Report, JsonObject> last;
        private volatile boolean complete;

        Lines(Purge purge, Function<Purge.Report, JsonObject> last) {
            this.purge = purge;
            this.last = last;
        }

        @Override
        public OptionalLong bytes() {
            return OptionalLong.empty();
        }

        @Override
        public CompletionStage<Optional<Payload>> next() {
            if (complete) return CompletableFuture.completedFuture(Optional.empty());
            return purge.outcome()
                    .thenApply(Optional::of)
                    .toCompletableFuture()
                    .completeOnTimeout(Optional.empty(), 1, TimeUnit.SECONDS)
                    .thenApply(
                            outcome -> Optional.of(Payload.utf8(Json.text(line(outcome)) + "\n")));
        }

        private JsonObject line(Optional<Outcome<Purge.Report>> outcome) {
            complete = outcome.isPresent();
            if (outcome.isEmpty()) return JsonObject.with("progress", purge.progress());
            if (outcome.get() instanceof Outcome.Done<Purge.Report> done) {
                return last.apply(done.result());
            }
            Problem problem = Problem.of(outcome.get());
            return JsonObject.with("outcome", problem.outcome()).and("detail", problem.detail());
        }

        @Override
        public void ended() {
            purge.cancel();
        }
    }
}
