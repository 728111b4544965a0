package io.ringfence.internal.node.calls;

import io.ringfence.api.Outcome;
import io.ringfence.api.internal.wire.Operation;
import io.ringfence.internal.replica.group.RunningReplica;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.internal.types.KindMarks;
import java.util.concurrent.CompletionStage;

/** Asks the leader of a partition, or of the placement table, to change the marks of a kind. */
record MarkCall(KindMarks.Change change) implements PartitionCalls.Call<OperatorCall.Response> {
    /** Never completes exceptionally. */
    CompletionStage<Outcome<EntryId>> send(PartitionCalls calls, int p) {
        return calls.call(
                        p,
                        this,
                        OperatorCall.Response.class,
                        PartitionCalls.GRACE.plus(PurgeWaits.CALL_TIMEOUT))
                .thenApply(OperatorCall::outcome);
    }

    CompletionStage<Outcome<EntryId>> run(RunningReplica<?, ?> replica) {
        return replica.requester()
                .requestEntry(new Operation.MarkKind(change), PurgeWaits.CALL_TIMEOUT);
    }

    @Override
    public CompletionStage<OperatorCall.Response> serve(RunningReplica<?, ?> replica) {
        return run(replica).thenApply(OperatorCall.Response::of);
    }
}
