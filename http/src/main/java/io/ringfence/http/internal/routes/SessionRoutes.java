package io.ringfence.http.internal.routes;

import io.ringfence.api.OpenedSession;
import io.ringfence.http.internal.message.Json;
import io.ringfence.http.internal.message.JsonObject;
import io.ringfence.http.internal.message.PercentEncoding;
import io.ringfence.http.internal.message.Response;
import io.ringfence.http.internal.server.Access;
import io.ringfence.http.internal.server.HttpSettings;
import io.ringfence.http.internal.server.OperatedGroup;
import io.ringfence.http.internal.server.Request;
import io.ringfence.http.internal.server.Requests;
import io.ringfence.http.internal.server.Routes;
import io.ringfence.http.internal.server.SessionIds;
import io.ringfence.http.internal.token.Right;
import io.ringfence.machines.SuiteCommand;
import io.ringfence.machines.SuiteReply;
import io.ringfence.protocol.EntryId;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** {@code /v1/sessions}: opens and closes sessions, for writes that are applied once. */
record SessionRoutes(HttpSettings settings, OperatedGroup<SuiteCommand, SuiteReply> group) {
    void addTo(Routes routes) {
        Access writer = Access.toSome(Right.WRITE_KEYS, Right.WRITE_LEASES, Right.TIMESTAMPS);
        routes.on("POST", "/v1/sessions", writer, this::open)
                .on("DELETE", "/v1/sessions/" + Routes.REST, writer, this::close);
    }

    private CompletionStage<Response> close(Request request, String encoded) {
        SessionIds ids = request.caller().sessionIds();
        EntryId session = ids.parse("the session", PercentEncoding.decode("session's id", encoded));
        Duration within = Requests.timeout(request, settings);
        return Outcomes.toResponse(
                group.toLeader().closeSession(session, within),
                done -> Json.response(200, Map.of("id", ids.text(session))));
    }

    private CompletionStage<Response> open(Request request) {
        Duration within = Requests.timeout(request, settings);
        SessionIds ids = request.caller().sessionIds();
        // The body is ignored.
        return Outcomes.toResponse(
                group.toLeader().openSession(within), done -> opened(done.result(), ids));
    }

    private static Response opened(OpenedSession session, SessionIds ids) {
        return Json.response(
                200,
                JsonObject.with("id", ids.text(session.id()))
                        .and("ttlMillis", session.timeToLive().toMillis())
                        .and("outstandingMax", session.outstandingMax()));
    }
}
