package io.ringfence.http.internal.routes;

import io.ringfence.GroupHandle;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.client.Deadline;
import io.ringfence.http.internal.message.Json;
import io.ringfence.http.internal.message.JsonObject;
import io.ringfence.http.internal.message.PercentEncoding;
import io.ringfence.http.internal.message.Refusal;
import io.ringfence.http.internal.message.Response;
import io.ringfence.http.internal.server.Access;
import io.ringfence.http.internal.server.HttpSettings;
import io.ringfence.http.internal.server.OperatedGroup;
import io.ringfence.http.internal.server.Request;
import io.ringfence.http.internal.server.Requests;
import io.ringfence.http.internal.server.Routes;
import io.ringfence.http.internal.status.StatusJson;
import io.ringfence.internal.node.calls.FeedCall;
import io.ringfence.internal.node.calls.OperatorCall;
import io.ringfence.internal.node.calls.OperatorCall.Action;
import io.ringfence.internal.node.calls.OutboxChange;
import io.ringfence.outbox.OutboxStatus;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;

/**
 * {@code /v1/outboxes}: the outboxes as the leader sees them, and the commands that resume them.
 */
record OutboxRoutes(Outboxes outboxes) {

    /** An entry, an event, or the key of an event. */
    private static final Pattern UP_TO =
            Pattern.compile("[1-9]\\d{0,17}/[1-9]\\d{0,17}(\\.\\d{1,9}(-[0-9a-f]{16})?)?");

    private static final String OUTBOX = "/v1/outboxes/" + Routes.NAME;

    /** The outboxes of one group, or those of all its partitions. */
    interface Outboxes {
        HttpSettings settings();

        CompletionStage<Response> list(Request request);

        CompletionStage<Response> change(Request request, OperatorCall call);

        CompletionStage<Response> acceptAll(Request request);

        CompletionStage<Response> change(Request request, FeedCall call);
    }

    void addTo(Routes routes) {
        routes.on("GET", "/v1/outboxes", Access.STATUS, outboxes::list)
                .on("POST", "/v1/outboxes/accept", Access.OPERATE_DATA, outboxes::acceptAll)
                .on("POST", OUTBOX + "/skip", Access.OPERATE_DATA, this::skip)
                .on("POST", OUTBOX + "/rewind", Access.OPERATE_DATA, this::rewind)
                .on(
                        "POST",
                        OUTBOX + "/remove",
                        Access.OPERATE_DATA,
                        (request, name) -> change(request, FeedCall.Action.REMOVE, name, null))
                .on(
                        "POST",
                        OUTBOX + "/accept",
                        Access.OPERATE_DATA,
                        (request, name) -> change(request, Action.ACCEPT, name, Optional.empty()))
                .on(
                        "POST",
                        OUTBOX + "/dead-letters/retry",
                        Access.OPERATE_DATA,
                        (request, name) -> change(request, Action.RETRY, name, event(request)))
                .on(
                        "POST",
                        OUTBOX + "/dead-letters/drop",
                        Access.OPERATE_DATA,
                        (request, name) -> change(request, Action.DROP, name, event(request)));
    }

    private CompletionStage<Response> rewind(Request request, String encoded) {
        String to = request.query("to").orElse("");
        return change(
                request, FeedCall.Action.REWIND, encoded, to.equals("oldest") ? null : millis(to));
    }

    private static Long millis(String time) {
        try {
            return OffsetDateTime.parse(time).toInstant().toEpochMilli();
        } catch (DateTimeException | ArithmeticException e) {
            throw Refusal.badRequest("to must be oldest, or a time such as 2027-01-31T12:00:00Z");
        }
    }

    private CompletionStage<Response> change(
            Request request, FeedCall.Action action, String encoded, Long timeMillis) {
        String name = PercentEncoding.decode("outbox", encoded);
        long millis = Requests.timeout(request, outboxes.settings()).toMillis();
        return outboxes.change(request, new FeedCall(action, name, timeMillis, millis));
    }

    private CompletionStage<Response> skip(Request request, String encoded) {
        if (request.query("up-to").isEmpty()
                && PercentEncoding.decode("outbox", encoded).startsWith(OutboxStatus.TABLE)) {
            return change(request, FeedCall.Action.SKIP, encoded, null);
        }
        Optional<String> upTo = request.query("up-to").filter(UP_TO.asMatchPredicate());
        if (upTo.isEmpty()) {
            throw Refusal.badRequest(
                    "up-to must be the id of an entry, such as 3/1207, or of an event, such as"
                            + " 3/1207.1");
        }
        return change(request, Action.SKIP, encoded, upTo);
    }

    /** All dead letters have to be asked for, so that a missing parameter drops none. */
    private static Optional<String> event(Request request) {
        Optional<String> event = request.query("event");
        if (event.isPresent() == request.query("all").equals(Optional.of("true"))) {
            throw Refusal.badRequest(
                    "give either one dead letter, such as event=3/1207.0, or all=true");
        }
        return event;
    }

    private CompletionStage<Response> change(
            Request request, Action action, String encoded, Optional<String> event) {
        String outbox = PercentEncoding.decode("outbox", encoded);
        long millis = Requests.timeout(request, outboxes.settings()).toMillis();
        return outboxes.change(
                request, new OperatorCall(action, outbox, event.orElse(null), millis));
    }

    /** The result of an {@link OutboxChange}, without the outboxes that needed nothing. */
    static JsonObject changed(Map<String, Long> counts) {
        Map<String, Long> changed = new TreeMap<>(counts);
        changed.values().removeIf(count -> count == 0);
        return JsonObject.with("changed", changed);
    }

    /** The outboxes of a group without partitions, or of one partition. */
    record OfGroup(HttpSettings settings, OperatedGroup<?, ?> group) implements Outboxes {

        @Override
        public CompletionStage<Response> list(Request request) {
            Duration within = Requests.timeout(request, settings);
            return Outcomes.toResponse(
                    Outcomes.withTimeout(toLeader(request).outboxes(within), within),
                    done ->
                            Json.response(
                                    200, Map.of("outboxes", StatusJson.outboxes(done.result()))));
        }

        @Override
        public CompletionStage<Response> change(Request request, OperatorCall call) {
            Duration within = Duration.ofMillis(call.withinMillis());
            return Outcomes.toResponse(
                    Outcomes.withTimeout(call.run(toLeader(request)), within), Outcomes::entry);
        }

        @Override
        public CompletionStage<Response> acceptAll(Request request) {
            Deadline end = Deadline.after(Requests.timeout(request, settings));
            GroupHandle<?, ?> handle = toLeader(request);
            CompletionStage<Outcome<Map<String, Long>>> accepted =
                    OutboxChange.ACCEPT_ALL.apply(
                            handle.outboxes(end.left()),
                            name -> handle.acceptPosition(name, end.left()));
            return Outcomes.toResponse(
                    Outcomes.withTimeout(accepted, end.timeout()),
                    done -> Json.response(200, changed(done.result())));
        }

        @Override
        public CompletionStage<Response> change(Request request, FeedCall call) {
            throw Refusal.badRequest("this needs the address of a group of entities");
        }

        /** A request that is meant for another partition must not hit this one's events. */
        private GroupHandle<?, ?> toLeader(Request request) {
            if (request.query("partition").isEmpty()) return group.toLeader();
            throw EachPartition.notPartitioned();
        }
    }
}
