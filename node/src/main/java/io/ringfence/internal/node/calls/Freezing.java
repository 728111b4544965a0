package io.ringfence.internal.node.calls;

import io.ringfence.api.Outcome;
import io.ringfence.api.internal.client.Callbacks;
import io.ringfence.api.internal.client.Deadline;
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

    private static final Duration RETRY_INTERVAL = Duration.ofMillis(100);

    /** Like {@link #send}, but waits for a partition that no reachable node runs yet. */
    public static CompletionStage<Outcome<EntryId>> until(
            Deadline end, boolean frozen, PartitionCalls calls, int p) {
        return new Freezing(frozen, end.left().toMillis())
                .send(calls, p)
                .thenCompose(
                        outcome ->
                                outcome instanceof Outcome.Rejected<?> && !end.isOver()
                                        ? Callbacks.after(RETRY_INTERVAL)
                                                .thenCompose(any -> until(end, frozen, calls, p))
                                        : CompletableFuture.completedFuture(outcome));
    }

    /** Never completes exceptionally. */
    public CompletionStage<Outcome<EntryId>> send(PartitionCalls calls, int p) {
        return calls.call(p, this, Response.class, PartitionCalls.GRACE.plusMillis(withinMillis))
                .thenApply(OperatorCall::outcome);
    }

    @Override
    public CompletionStage<Response> serve(RunningReplica<?, ?> replica) {
        Deadline end = Deadline.after(Duration.ofMillis(withinMillis));
        return (frozen ? append(replica, Freeze.START, end) : unfreeze(replica, end))
                .thenApply(Response::of);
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
