package io.ringfence.http.internal.routes;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.api.Outcome;
import io.ringfence.http.internal.message.Json;
import io.ringfence.http.internal.message.Refusal;
import io.ringfence.http.internal.message.Response;
import io.ringfence.http.internal.server.Access;
import io.ringfence.http.internal.server.Body;
import io.ringfence.http.internal.server.HttpSettings;
import io.ringfence.http.internal.server.OperatedGroup;
import io.ringfence.http.internal.server.Request;
import io.ringfence.http.internal.server.Requests;
import io.ringfence.http.internal.server.Routes;
import io.ringfence.http.internal.status.MembersJson;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.MemberChange;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.NamedMembers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** {@code /v1/members}: lists and changes the members of the group. */
record MembersRoutes(HttpSettings settings, OperatedGroup<?, ?> group) {
    private static final Body.Limit BODY = Body.Limit.of("a membership change", 64 * 1024);

    void addTo(Routes routes) {
        routes.on("GET", "/v1/members", Access.STATUS, this::members);
        on(routes, "add", body -> MemberChange.add(replicas(body)));
        on(routes, "promote", body -> MemberChange.promote(replicas(body)));
        on(routes, "remove", body -> MemberChange.remove(replicas(body)));
        on(routes, "replace", MembersRoutes::replacement);
    }

    private void on(Routes routes, String name, Function<JsonNode, MemberChange> reading) {
        routes.on(
                "POST", "/v1/members/" + name, Access.OPERATE, request -> change(request, reading));
    }

    private CompletionStage<Response> members(Request request) {
        Duration within = Requests.timeout(request, settings);
        return answered(group.toLeader().members(within));
    }

    private CompletionStage<Response> change(
            Request request, Function<JsonNode, MemberChange> reading) {
        // A new voter must catch up with the log first.
        Duration within = Requests.timeout(request, settings.forOperators());
        Optional<EntryId> ifAt = request.query("if").map(MembersRoutes::entry);
        return request.body(BODY, within)
                .thenApply(body -> Json.read(body.toByteArray()))
                .thenApply(body -> Refusal.validated(() -> reading.apply(body)))
                .thenCompose(change -> answered(group.toLeader().change(change, ifAt, within)));
    }

    private static CompletionStage<Response> answered(CompletionStage<Outcome<Members>> outcome) {
        return Outcomes.toResponse(outcome, MembersRoutes::response);
    }

    private static EntryId entry(String text) {
        return Requests.entryId("if", text, "an epoch and an index, such as 3/17");
    }

    private static String[] replicas(JsonNode body) {
        List<String> names = new ArrayList<>();
        for (JsonNode each : body.path("replicas")) names.add(each.asText());
        if (names.isEmpty()) {
            throw Refusal.badRequest("the body names no replicas: {\"replicas\":[\"r4\"]}");
        }
        return names.toArray(String[]::new);
    }

    private static MemberChange replacement(JsonNode body) {
        String voter = body.path("replica").asText();
        String with = body.path("with").asText();
        if (!voter.isEmpty() && !with.isEmpty()) return MemberChange.replace(voter, with);
        String example = "{\"replica\":\"r2\",\"with\":\"r4\"}";
        throw Refusal.badRequest("the body does not name two replicas: " + example);
    }

    private static Response response(Outcome.Done<Members> done) {
        return Json.response(200, MembersJson.of(new NamedMembers(done.result(), done.at())));
    }
}
