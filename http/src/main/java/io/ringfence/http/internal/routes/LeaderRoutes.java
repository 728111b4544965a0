package io.ringfence.http.internal.routes;

import io.ringfence.ReplicaStatus;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.client.Deadline;
import io.ringfence.http.internal.message.Json;
import io.ringfence.http.internal.message.JsonObject;
import io.ringfence.http.internal.message.Problem;
import io.ringfence.http.internal.message.Refusal;
import io.ringfence.http.internal.message.Response;
import io.ringfence.http.internal.server.Access;
import io.ringfence.http.internal.server.Body;
import io.ringfence.http.internal.server.HttpSettings;
import io.ringfence.http.internal.server.OperatedGroup;
import io.ringfence.http.internal.server.Request;
import io.ringfence.http.internal.server.Requests;
import io.ringfence.http.internal.server.Routes;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.ServingState;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/**
 * {@code /v1/leader}: new epoch, step-down and leadership transfer. The response is sent once this
 * node knows the next leader.
 */
final class LeaderRoutes {
    private static final Body.Limit BODY = Body.Limit.of("a request to move the leader", 4096);
    private static final String SEE = "; GET /v1/cluster shows the leader";

    private final HttpSettings settings;
    private final OperatedGroup<?, ?> group;
    private final LeaderWatch watch;

    LeaderRoutes(HttpSettings settings, OperatedGroup<?, ?> group) {
        this.settings = settings.forOperators();
        this.group = group;
        this.watch = new LeaderWatch(group);
    }

    void addTo(Routes routes) {
        routes.on("POST", "/v1/leader/new-epoch", Access.OPERATE, this::newEpoch)
                // The command new-epoch of the last release sends this path.
                .on("POST", "/v1/leader/promote", Access.OPERATE, this::newEpoch)
                .on("POST", "/v1/leader/step-down", Access.OPERATE, this::stepDown)
                .on("POST", "/v1/leader/transfer", Access.OPERATE, request -> transfer(request));
    }

    private Deadline deadline(Request request) {
        return Deadline.after(Requests.timeout(request, settings));
    }

    private CompletionStage<Response> newEpoch(Request request) {
        Deadline deadline = deadline(request);
        return group.handle()
                .newEpoch(deadline.timeout())
                .thenCompose(outcome -> promoted(outcome, deadline));
    }

    /** The epoch is already durable. This node's replica learns the leader a moment later. */
    private CompletionStage<Response> promoted(Outcome<EntryId> outcome, Deadline deadline) {
        if (!(outcome instanceof Outcome.Done<EntryId> done)) return problem(outcome);
        long epoch = done.at().epoch().value();
        return watch.await(serving(s -> epochOf(s) >= epoch), deadline)
                .thenApply(
                        status -> {
                            Map<String, Object> body = body(epoch, status);
                            body.put("index", done.at().index().value());
                            return Json.response(200, body);
                        });
    }

    private CompletionStage<Response> stepDown(Request request) {
        Deadline deadline = deadline(request);
        return group.handle()
                .stepDown(deadline.timeout())
                .thenCompose(outcome -> steppedDown(outcome, deadline));
    }

    private CompletionStage<Response> steppedDown(Outcome<EntryId> outcome, Deadline deadline) {
        if (!(outcome instanceof Outcome.Done<EntryId> done)) return problem(outcome);
        long ended = done.at().epoch().value();
        return awaited(
                s -> epochOf(s) > ended,
                deadline,
                "epoch " + ended + " is ending, and no new epoch started in time");
    }

    private CompletionStage<Response> transfer(Request request) {
        Deadline deadline = deadline(request);
        // Parse the entire request before the transfer starts.
        return request.body(BODY, deadline.timeout())
                .thenCompose(body -> transfer(target(body), deadline));
    }

    private CompletionStage<Response> transfer(String to, Deadline deadline) {
        return Outcomes.withTimeout(
                        group.handle().transfer(to, deadline.timeout()), deadline.timeout())
                .thenCompose(outcome -> transferred(outcome, to, deadline));
    }

    /**
     * The transfer may have succeeded although the target's response was lost. After an unknown
     * outcome, this waits to see the target lead.
     */
    private CompletionStage<Response> transferred(
            Outcome<EntryId> outcome, String to, Deadline deadline) {
        if (outcome instanceof Outcome.Rejected) return problem(outcome);
        if (outcome instanceof Outcome.Done<EntryId> done) {
            Map<String, Object> body = body(done.at().epoch().value(), Optional.empty());
            body.put("leader", to);
            return CompletableFuture.completedFuture(Json.response(200, body));
        }
        String late = to + " does not lead yet: " + ((Outcome.Unknown<EntryId>) outcome).reason();
        return awaited(s -> s.leader().filter(to::equals).isPresent(), deadline, late);
    }

    private CompletionStage<Response> awaited(
            Predicate<ReplicaStatus> wanted, Deadline deadline, String late) {
        return watch.await(serving(wanted), deadline)
                .thenApply(
                        status ->
                                status.isPresent()
                                        ? Json.response(200, body(epochOf(status.get()), status))
                                        : Problem.unknown(late + SEE).response());
    }

    private static CompletionStage<Response> problem(Outcome<EntryId> outcome) {
        return CompletableFuture.completedFuture(Problem.of(outcome).response());
    }

    /** A replica knows the serving leader only if its term equals the serving epoch. */
    private static Predicate<ReplicaStatus> serving(Predicate<ReplicaStatus> wanted) {
        return status ->
                status.leader().isPresent()
                        && epochOf(status) == status.term()
                        && wanted.test(status);
    }

    private static long epochOf(ReplicaStatus status) {
        return status.serving() instanceof ServingState.Serving s ? s.epoch().value() : -1;
    }

    private static Map<String, Object> body(long epoch, Optional<ReplicaStatus> seen) {
        JsonObject body = JsonObject.with("epoch", epoch);
        seen.flatMap(ReplicaStatus::leader).ifPresent(leader -> body.put("leader", leader));
        return body;
    }

    private static String target(Payload body) {
        String to = Json.read(body.toByteArray()).path("to").asText();
        if (!to.isEmpty()) return to;
        throw Refusal.badRequest("the body names no replica: {\"to\":\"r2\"}");
    }
}
