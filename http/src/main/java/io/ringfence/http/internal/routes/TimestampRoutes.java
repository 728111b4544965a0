package io.ringfence.http.internal.routes;

import io.ringfence.GroupHandle;
import io.ringfence.api.Outcome;
import io.ringfence.api.Outcome.Done;
import io.ringfence.http.internal.message.Json;
import io.ringfence.http.internal.message.JsonObject;
import io.ringfence.http.internal.message.Refusal;
import io.ringfence.http.internal.message.Response;
import io.ringfence.http.internal.server.Access;
import io.ringfence.http.internal.server.HttpSettings;
import io.ringfence.http.internal.server.OperatedGroup;
import io.ringfence.http.internal.server.Request;
import io.ringfence.http.internal.server.Requests;
import io.ringfence.http.internal.server.Routes;
import io.ringfence.http.internal.token.Right;
import io.ringfence.machines.SuiteCommand;
import io.ringfence.machines.SuiteReply;
import io.ringfence.machines.TimestampCommand.Take;
import io.ringfence.machines.TimestampReply.Taken;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/** {@code /v1/timestamps}: allocates timestamps. */
record TimestampRoutes(HttpSettings settings, OperatedGroup<SuiteCommand, SuiteReply> group) {
    void addTo(Routes routes) {
        routes.on("POST", "/v1/timestamps", Access.to(Right.TIMESTAMPS), this::take);
    }

    private CompletionStage<Response> take(Request request) {
        Duration within = Requests.timeout(request, settings);
        int count = Requests.number(request, "count", 1);
        Take take = Refusal.validated(() -> new Take(count));
        GroupHandle<SuiteCommand, SuiteReply> leader = group.toLeader();
        // A request in a session goes through the log, because a retry needs the same reply. The
        // leader serves other requests from memory.
        CompletionStage<Outcome<SuiteReply>> outcome =
                SessionHeaders.of(request)
                        .map(session -> leader.submit(take, session, within))
                        .orElseGet(() -> leader.query(take, within));
        return Outcomes.toResponse(outcome, TimestampRoutes::taken);
    }

    private static Response taken(Done<SuiteReply> done) {
        if (!(done.result() instanceof Taken taken)) {
            throw new AssertionError("the oracle answered " + done.result());
        }
        return Json.response(
                200,
                JsonObject.with("first", taken.first())
                        .and("count", taken.count())
                        .and("epoch", done.at().epoch().value()));
    }
}
