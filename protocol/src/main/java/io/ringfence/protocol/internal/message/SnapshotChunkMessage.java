package io.ringfence.protocol.internal.message;

import io.ringfence.protocol.Payload;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.values.LeaderId;
import io.ringfence.protocol.internal.values.SnapshotId;

/** A request or response between replicas, for a chunk of a content-addressed snapshot. */
public sealed interface SnapshotChunkMessage extends Message {
    ReplicaId from();

    Term term();

    LeaderId leader();

    SnapshotId snapshot();

    int chunk();

    /** Requests a chunk from the source of an offered snapshot. */
    record FetchChunk(ReplicaId from, Term term, LeaderId leader, SnapshotId snapshot, int chunk)
            implements SnapshotChunkMessage {}

    record ChunkFetched(
            ReplicaId from,
            Term term,
            LeaderId leader,
            SnapshotId snapshot,
            int chunk,
            Payload bytes)
            implements SnapshotChunkMessage {}

    /** The source cannot provide the chunk, for a human-readable reason. */
    record ChunkRefused(
            ReplicaId from,
            Term term,
            LeaderId leader,
            SnapshotId snapshot,
            int chunk,
            String reason)
            implements SnapshotChunkMessage {}
}
