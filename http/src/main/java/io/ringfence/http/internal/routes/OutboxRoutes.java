package io.ringfence.http.internal.routes;

import io.ringfence.api.Outcome;
import io.ringfence.http.HttpSettings;
import io.ringfence.http.OperatedGroup;
import io.ringfence.http.internal.message.Json;
import io.ringfence.http.internal.message.PercentEncoding;
import io.ringfence.http.internal.message.Refusal;
import io.ringfence.http.internal.message.Response;
import io.ringfence.http.internal.server.Access;
import io.ringfence.http.internal.server.Request;
import io.ringfence.http.internal.server.Requests;
import io.ringfence.http.internal.server.Routes;
import io.ringfence.http.internal.status.StatusJson;
import io.ringfence.protocol.EntryId;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * {@code /v1/outboxes}: the outboxes as the leader sees them, and the commands that resume them.
 */
record OutboxRoutes(HttpSettings settings, OperatedGroup<?, ?> group) {
    /** An entry, an event, or the key of an event. */
    private static final Pattern UP_TO =
            Pattern.compile(
                    "([1-9]\\d{0,17})/([1-9]\\d{0,17})(?:\\.(\\d{1,9})(?:-[0-9a-f]{16})?)?");

    private static final String DEAD_LETTERS = "/v1/outboxes/" + Routes.NAME + "/dead-letters";

    private interface DeadLetterChange {
        CompletionStage<Outcome<EntryId>> apply(
                String outbox, Optional<String> event, Duration within);
    }

    void addTo(Routes routes) {
        routes.on("GET", "/v1/outboxes", Access.STATUS, this::list)
                .on("POST", "/v1/outboxes/" + Routes.NAME + "/skip", Access.OPERATE, this::skip)
                .on("POST", "/v1/outboxes/" + Routes.NAME + "/accept", Access.OPERATE, this::accept)
                .on(
                        "POST",
                        DEAD_LETTERS + "/retry",
                        Access.OPERATE,
                        (request, name) ->
                                change(request, name, group.toLeader()::retryDeadLetters))
                .on(
                        "POST",
                        DEAD_LETTERS + "/drop",
                        Access.OPERATE,
                        (request, name) ->
                                change(request, name, group.toLeader()::dropDeadLetters));
    }

    private CompletionStage<Response> list(Request request) {
        Duration within = Requests.timeout(request, settings);
        return Outcomes.toResponse(
                Outcomes.withTimeout(group.toLeader().outboxes(within), within),
                done -> Json.response(200, Map.of("outboxes", StatusJson.outboxes(done.result()))));
    }

    private CompletionStage<Response> skip(Request request, String encoded) {
        Duration within = Requests.timeout(request, settings);
        String name = PercentEncoding.decode("outbox", encoded);
        Matcher upTo = UP_TO.matcher(request.query("up-to").orElse(""));
        if (!upTo.matches()) {
            throw Refusal.badRequest(
                    "up-to must be the id of an entry, such as 3/1207, or of an event, such as"
                            + " 3/1207.1");
        }
        EntryId last = EntryId.of(Long.parseLong(upTo.group(1)), Long.parseLong(upTo.group(2)));
        int position = upTo.group(3) == null ? Integer.MAX_VALUE : Integer.parseInt(upTo.group(3));
        return respond(group.toLeader().skip(name, last, position, within), within);
    }

    private CompletionStage<Response> accept(Request request, String encoded) {
        Duration within = Requests.timeout(request, settings);
        String name = PercentEncoding.decode("outbox", encoded);
        return respond(group.toLeader().acceptPosition(name, within), within);
    }

    /** All dead letters have to be asked for, so that a missing parameter drops none. */
    private CompletionStage<Response> change(
            Request request, String encoded, DeadLetterChange change) {
        Duration within = Requests.timeout(request, settings);
        Optional<String> event = request.query("event");
        if (event.isPresent() == request.query("all").equals(Optional.of("true"))) {
            throw Refusal.badRequest(
                    "give either one dead letter, such as event=3/1207.0, or all=true");
        }
        return respond(
                change.apply(PercentEncoding.decode("outbox", encoded), event, within), within);
    }

    private static CompletionStage<Response> respond(
            CompletionStage<Outcome<EntryId>> outcome, Duration within) {
        return Outcomes.toResponse(Outcomes.withTimeout(outcome, within), Outcomes::entry);
    }
}
