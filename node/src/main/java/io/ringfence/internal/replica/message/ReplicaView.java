package io.ringfence.internal.replica.message;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.internal.Digest;
import io.ringfence.protocol.internal.replica.ReplicaState;
import io.ringfence.protocol.internal.replica.VolatileState;
import java.util.Optional;

/** A replica's state, for status and metrics. */
public record ReplicaView(
        ReplicaState state,
        VolatileState volatileState,
        Optional<String> leader,
        EntryId applied,
        Digest chain,
        long discarded,
        long fenced) {}
