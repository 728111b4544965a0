package io.ringfence.internal.node.calls;

import io.ringfence.api.Outcome;
import io.ringfence.api.internal.client.Deadline;
import io.ringfence.api.internal.client.Requester;
import io.ringfence.api.internal.wire.Operation;
import io.ringfence.internal.node.calls.OperatorCall.Response;
import io.ringfence.internal.replica.group.RunningReplica;
import io.ringfence.persistence.internal.codec.EffectsCodec;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.internal.effects.Acknowledgement;
import io.ringfence.protocol.internal.effects.Freeze;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Starts or ends the {@link Freeze} of a partition of entities, from any node. */
public record Freezing(boolean frozen, long withinMillis) implements PartitionCalls.Call<Response> {
    public static final String NO_ENTITIES = "only a group of entities can be frozen";

    /** Never completes exceptionally. */
    public CompletionStage<Outcome<EntryId>> send(PartitionCalls calls, int p) {
        return calls.call(p, this, Response.class, PartitionCalls.GRACE.plusMillis(withinMillis))
                .thenApply(OperatorCall::outcome);
    }

    @Override
    public CompletionStage<Response> serve(RunningReplica<?, ?> replica) {
        Deadline end = Deadline.after(Duration.ofMillis(withinMillis));
        return set(frozen, replica.requester(), end).thenApply(Response::of);
    }

    /** Waits for the partition's leader. Never completes exceptionally. */
    public static CompletionStage<Outcome<EntryId>> set(
            boolean frozen, Requester<?, ?> partition, Deadline end) {
        return frozen ? append(partition, Freeze.START, end) : unfreeze(partition, end);
    }

    /** The first entry changes nothing, but is later than every freeze so far. */
    private static CompletionStage<Outcome<EntryId>> unfreeze(
            Requester<?, ?> partition, Deadline end) {
        return append(partition, Freeze.end(EntryId.ZERO), end)
                .thenCompose(
                        first ->
                                first instanceof Outcome.Done<EntryId> done
                                        ? append(partition, Freeze.end(done.result()), end)
                                        : CompletableFuture.completedFuture(first));
    }

    private static CompletionStage<Outcome<EntryId>> append(
            Requester<?, ?> partition, Acknowledgement change, Deadline end) {
        Operation request =
                new Operation.Acknowledge(EffectsCodec.encode(change, Optional.empty()));
        return partition.requestEntry(request, end.left());
    }
}
