package io.ringfence.internal.partition;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.client.Deadline;
import io.ringfence.api.internal.wire.Operation;
import io.ringfence.persistence.codec.EffectsCodec;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.effects.Acknowledgement;
import io.ringfence.protocol.effects.Freeze;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Starts or ends the {@link Freeze} of a partition of entities, from any node. */
public final class Freezing {
    static final String NAME = "freeze";

    private Freezing() {}

    /** Never completes exceptionally. */
    public static CompletionStage<Outcome<EntryId>> send(
            PartitionCalls calls, int partition, boolean frozen, Duration within) {
        JsonNode parameters =
                JsonNodeFactory.instance
                        .objectNode()
                        .put("frozen", frozen)
                        .put("withinMillis", within.toMillis());
        return calls.call(partition, NAME, parameters, within.plus(OperatorCall.GRACE))
                .thenApply(OperatorCall::outcome);
    }

    static CompletionStage<JsonNode> serve(RunningReplica<?, ?> replica, JsonNode parameters) {
        Deadline end = Deadline.after(Duration.ofMillis(parameters.path("withinMillis").asLong()));
        return (parameters.path("frozen").asBoolean()
                        ? append(replica, Freeze.START, end)
                        : unfreeze(replica, end))
                .thenApply(OperatorCall::json);
    }

    /** The first entry changes nothing, but is later than every freeze so far. */
    private static CompletionStage<Outcome<EntryId>> unfreeze(
            RunningReplica<?, ?> replica, Deadline end) {
        return append(replica, Freeze.end(EntryId.ZERO), end)
                .thenCompose(
                        first ->
                                first instanceof Outcome.Done<EntryId> done
                                        ? append(replica, Freeze.end(done.result()), end)
                                        : CompletableFuture.completedFuture(first));
    }

    private static CompletionStage<Outcome<EntryId>> append(
            RunningReplica<?, ?> replica, Acknowledgement change, Deadline end) {
        Operation request =
                new Operation.Acknowledge(EffectsCodec.encode(change, Optional.empty()));
        return replica.requester().requestEntry(request, end.left());
    }
}
