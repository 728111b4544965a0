package io.ringfence.internal.node.calls;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.ringfence.GroupHandle;
import io.ringfence.api.Outcome;
import io.ringfence.internal.replica.group.RunningReplica;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.internal.effects.EventId;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * A method of {@link GroupHandle} that an operator calls on a partition, from any node.
 *
 * @param outbox empty for an action that concerns none
 * @param event the id of one event, or for a skip that of an entry; null for all dead letters
 */
public record OperatorCall(Action action, String outbox, String event, long withinMillis)
        implements PartitionCalls.Call<OperatorCall.Response> {
    /** Nodes of other releases know these by their names. */
    public enum Action {
        ACCEPT,
        RETRY,
        DROP,
        SKIP,
        NEW_EPOCH,
        STEP_DOWN
    }

    /** An outcome as it travels. Fields that do not apply are null, and are not written. */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record Response(String outcome, Long epoch, Long index, String reason) {
        static Response of(Outcome<EntryId> outcome) {
            if (outcome instanceof Outcome.Done<EntryId> done) {
                EntryId at = done.result();
                return new Response("done", at.epoch().value(), at.index().value(), null);
            }
            return outcome instanceof Outcome.Rejected<EntryId> no
                    ? new Response(kind(no.rejection()), null, null, no.rejection().reason())
                    : new Response(null, null, null, ((Outcome.Unknown<EntryId>) outcome).reason());
        }

        Outcome<EntryId> toOutcome() {
            String why = Objects.toString(reason, "");
            return switch (Objects.toString(outcome, "")) {
                case "done" ->
                        new Outcome.Done<>(EntryId.of(epoch, index), EntryId.of(epoch, index));
                case "invalid" -> new Outcome.Rejected<>(new Rejection.BadRequest(why));
                case "failed" -> new Outcome.Rejected<>(new Rejection.Failed(why));
                case "not-serving" -> new Outcome.Rejected<>(new Rejection.NotServing(why));
                default -> new Outcome.Unknown<>(why);
            };
        }
    }

    /** Never completes exceptionally. */
    public CompletionStage<Outcome<EntryId>> send(PartitionCalls calls, int p) {
        return calls.call(p, this, Response.class, PartitionCalls.GRACE.plusMillis(withinMillis))
                .thenApply(OperatorCall::outcome);
    }

    @Override
    public CompletionStage<Response> serve(RunningReplica<?, ?> replica) {
        return run(replica.handle()).thenApply(Response::of);
    }

    /** Calls the method of that handle. */
    public CompletionStage<Outcome<EntryId>> run(GroupHandle<?, ?> replica) {
        Duration within = Duration.ofMillis(withinMillis);
        return switch (action) {
            case ACCEPT -> replica.acceptPosition(outbox, within);
            case RETRY -> replica.retryDeadLetters(outbox, Optional.ofNullable(event), within);
            case DROP -> replica.dropDeadLetters(outbox, Optional.ofNullable(event), within);
            case SKIP -> {
                EventId last = upTo(event);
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

    private static String kind(Rejection rejection) {
        if (rejection instanceof Rejection.BadRequest) return "invalid";
        return rejection instanceof Rejection.Failed ? "failed" : "not-serving";
    }

    static Outcome<EntryId> outcome(PartitionCalls.Answer<Response> answer) {
        if (answer.result().isPresent()) return answer.result().get().toOutcome();
        return answer.node().isEmpty()
                ? new Outcome.Rejected<>(new Rejection.NotServing(answer.whyNot()))
                : new Outcome.Unknown<>(answer.whyNot());
    }
}
