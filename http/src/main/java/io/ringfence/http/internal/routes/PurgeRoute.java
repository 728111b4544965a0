package io.ringfence.http.internal.routes;

import io.ringfence.HostedPartitions;
import io.ringfence.api.Outcome;
import io.ringfence.http.internal.message.Json;
import io.ringfence.http.internal.message.JsonObject;
import io.ringfence.http.internal.message.Problem;
import io.ringfence.http.internal.message.Refusal;
import io.ringfence.http.internal.message.Response;
import io.ringfence.http.internal.server.Access;
import io.ringfence.http.internal.server.Request;
import io.ringfence.http.internal.server.Requests;
import io.ringfence.http.internal.server.Routes;
import io.ringfence.internal.calls.Purge;
import io.ringfence.protocol.Payload;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/** {@code /v1/purge}: responds with a line of progress each second, and last with the outcome. */
record PurgeRoute(HostedPartitions<?, ?> hosted) {
    private static final long SECONDS_DEFAULT = 1_800;
    private static final long SECONDS_MAX = 86_400;

    void addTo(Routes routes) {
        routes.on("POST", "/v1/purge", Access.ADMIN, this::purge);
    }

    private CompletionStage<Response> purge(Request request) {
        long seconds = Requests.number(request, "seconds").orElse(SECONDS_DEFAULT);
        if (seconds < 1 || seconds > SECONDS_MAX) {
            throw Refusal.badRequest(
                    "seconds is %d, but must be from 1 to %d".formatted(seconds, SECONDS_MAX));
        }
        Lines lines = new Lines(hosted.startPurge(Duration.ofSeconds(seconds)));
        return CompletableFuture.completedFuture(Response.of("application/x-ndjson", lines));
    }

    private static final class Lines implements Response.Stream {
        private final Purge purge;
        private volatile boolean complete;

        Lines(Purge purge) {
            this.purge = purge;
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

        private JsonObject line(Optional<Outcome<List<String>>> outcome) {
            complete = outcome.isPresent();
            if (outcome.isEmpty()) return JsonObject.with("progress", purge.progress());
            if (outcome.get() instanceof Outcome.Done<List<String>> done) {
                return JsonObject.with("outcome", "done").and("remaining", done.result());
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
