package io.ringfence.protocol.internal.replica;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.log.LogPosition;
import io.ringfence.protocol.internal.log.Snapshot;
import io.ringfence.protocol.internal.message.Response;
import io.ringfence.protocol.internal.message.SnapshotChunkMessage;
import io.ringfence.protocol.internal.values.LeaderId;
import io.ringfence.protocol.internal.values.SnapshotId;
import java.util.List;

/** An instruction to the replica's actor, to be carried out after the events are persisted. */
public sealed interface Action {
    /** Send the response to the leader that it names, on the node of {@link LeaderId#replica}. */
    record Reply(Response response) implements Action {}

    /** Replace the replica's volatile state. */
    record Keep(VolatileState volatileState) implements Action {}

    /** Apply all remaining entries up to {@code commitIndex} to the state machine. */
    record Apply(Index commitIndex) implements Action {}

    /** Start with an empty state machine, because the log that it had applied was dropped. */
    record Reset() implements Action {}

    /** Log and count the entries that this replica discarded in favor of a leader's. */
    record ReportDiscarded(Discarded entries) implements Action {}

    /** Report that this replica is damaged, at the highest severity. */
    record ReportCritical(String sentence) implements Action {}

    /** Log a warning for the operator. */
    record Report(String sentence) implements Action {}

    /** Take the digest of the entries up to exactly {@code at}. */
    record TakeFingerprint(EntryId at) implements Action {}

    /** Write the state at exactly {@code at} on another thread, and report when it is durable. */
    record TakeSnapshot(LogPosition at) implements Action {}

    /** Restore the state machine from a snapshot in the chunk store. */
    record Restore(Snapshot snapshot) implements Action {}

    /** Remove the chunks of all snapshots at or below {@code upTo}, except the listed ones. */
    record DropChunks(Index upTo, List<SnapshotId> except) implements Action {
        public DropChunks {
            except = List.copyOf(except);
        }
    }

    /** Remove the chunks of a snapshot that no event refers to. */
    record DropSnapshot(SnapshotId snapshot) implements Action {}

    /** Report how many of the snapshot's chunks are already stored. */
    record FindChunks(Snapshot snapshot) implements Action {}

    /** Send to another replica; may be lost. */
    record SendChunkMessage(ReplicaId to, SnapshotChunkMessage message) implements Action {}

    /** Read the requested chunk, and send it or the reason for a failure to the requester. */
    record SendChunk(SnapshotChunkMessage.FetchChunk request) implements Action {}

    /** Write the chunk to the store, over an existing one, and report that. */
    record StoreChunk(SnapshotId snapshot, int chunk, Payload bytes) implements Action {}

    /** Read the snapshot back, and report whether it matches its digests. */
    record CheckSnapshot(Snapshot snapshot) implements Action {}
}
