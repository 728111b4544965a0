package io.ringfence.internal.partition;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ringfence.GroupHandle;
import io.ringfence.api.Outcome;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.effects.EventId;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * A method of {@link GroupHandle} that an operator calls on a partition, from any node.
 *
 * @param outbox empty for an action that concerns none
 * @param event the id of one event, or for a skip that of an entry; empty for all dead letters
 */
public record OperatorCall(Action action, String outbox, Optional<String> event) {

    static final String NAME = "operate";

    /** Lets the other node report its own timeout, which says more than no response. */
    static final Duration GRACE = Duration.ofSeconds(1);

    /** Nodes of other releases know these by their names. */
    public enum Action {
        ACCEPT,
        RETRY,
        DROP,
        SKIP,
        NEW_EPOCH,
        STEP_DOWN
    }

    public static OperatorCall of(Action action) {
        return new OperatorCall(action, "", Optional.empty());
    }

    /** Never completes exceptionally. */
    public CompletionStage<Outcome<EntryId>> send(
            PartitionCalls calls, int partition, Duration within) {
        ObjectNode parameters =
                JsonNodeFactory.instance
                        .objectNode()
                        .put("action", action.name())
                        .put("outbox", outbox)
                        .put("event", event.orElse(null))
                        .put("withinMillis", within.toMillis());
        return calls.call(partition, NAME, parameters, within.plus(GRACE))
                .thenApply(OperatorCall::outcome);
    }

    static CompletionStage<JsonNode> serve(GroupHandle<?, ?> replica, JsonNode parameters) {
        return new OperatorCall(
                        Action.valueOf(parameters.path("action").asText()),
                        parameters.path("outbox").asText(),
                        Optional.ofNullable(parameters.path("event").textValue()))
                .run(replica, Duration.ofMillis(parameters.path("withinMillis").asLong()))
                .thenApply(OperatorCall::json);
    }

    /** Calls the method of that handle. */
    public CompletionStage<Outcome<EntryId>> run(GroupHandle<?, ?> replica, Duration within) {
        return switch (action) {
            case ACCEPT -> replica.acceptPosition(outbox, within);
            case RETRY -> replica.retryDeadLetters(outbox, event, within);
            case DROP -> replica.dropDeadLetters(outbox, event, within);
            case SKIP -> {
                EventId last = upTo(event.orElseThrow());
                yield replica.skip(outbox, last.entry(), last.position(), within);
            }
            case NEW_EPOCH -> replica.newEpoch(within);
            case STEP_DOWN -> replica.stepDown(within);
        };
    }

    private static EventId upTo(String id) {
        return EventId.parse(id)
                .orElseGet(() -> EventId.endOf(EventId.parse(id + ".0").orElseThrow().entry()));
    }

    static JsonNode json(Outcome<EntryId> outcome) {
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        if (outcome instanceof Outcome.Done<EntryId> done) {
            return json.put("outcome", "done")
                    .put("epoch", done.result().epoch().value())
                    .put("index", done.result().index().value());
        }
        if (outcome instanceof Outcome.Rejected<EntryId> rejected) {
            return json.put("outcome", kind(rejected.rejection()))
                    .put("reason", rejected.rejection().reason());
        }
        return json.put("reason", ((Outcome.Unknown<EntryId>) outcome).reason());
    }

    private static String kind(Rejection rejection) {
        if (rejection instanceof Rejection.BadRequest) return "invalid";
        return rejection instanceof Rejection.Failed ? "failed" : "not-serving";
    }

    static Outcome<EntryId> outcome(PartitionCalls.Answer answer) {
        if (answer.result().isEmpty()) {
            return answer.node().isEmpty()
                    ? new Outcome.Rejected<>(new Rejection.NotServing(answer.whyNot()))
                    : new Outcome.Unknown<>(answer.whyNot());
        }
        JsonNode json = answer.result().get();
        String reason = json.path("reason").asText();
        EntryId at = EntryId.of(json.path("epoch").asLong(), json.path("index").asLong());
        return switch (json.path("outcome").asText()) {
            case "done" -> new Outcome.Done<>(at, at);
            case "invalid" -> new Outcome.Rejected<>(new Rejection.BadRequest(reason));
            case "failed" -> new Outcome.Rejected<>(new Rejection.Failed(reason));
            case "not-serving" -> new Outcome.Rejected<>(new Rejection.NotServing(reason));
            default -> new Outcome.Unknown<>(reason);
        };
    }
}
