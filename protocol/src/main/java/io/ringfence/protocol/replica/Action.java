package io.ringfence.protocol.replica;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.LeaderId;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.SnapshotId;
import io.ringfence.protocol.log.LogPosition;
import io.ringfence.protocol.log.Snapshot;
import io.ringfence.protocol.message.Response;
import io.ringfence.protocol.message.SnapshotChunkMessage;
import java.util.List;

/** An instruction to the replica's actor, to be carried out after the events are persisted. */
public sealed interface Action {
    /**
     * Send the answer to the leader that it names. Results of snapshots also go to the leader,
     * whose node {@link LeaderId#replica} names.
     */
    record Reply(Response answer) implements Action {}

    /** Remember this of the leader until the process ends. */
    record Keep(VolatileState volatileState) implements Action {}

    /** Let the state machine apply all entries up to {@code commitIndex} that it has not. */
    record Apply(Index commitIndex) implements Action {}

    /** Start with an empty state machine, because the log that it had applied was dropped. */
    record Reset() implements Action {}

    /** Report and count what this replica dropped for a leader's. */
    record ReportDiscarded(Discarded entries) implements Action {}

    /** Report that this replica is damaged, at the highest level there is. */
    record ReportCritical(String sentence) implements Action {}

    /** Report what an operator should know. */
    record Report(String sentence) implements Action {}

    /** Take the digest when everything up to {@code at} is applied, and nothing after it. */
    record TakeFingerprint(EntryId at) implements Action {}

    /**
     * Write the state to the chunk store when everything up to there is applied, and nothing after
     * it. Another thread writes. Report when it is durable.
     */
    record TakeSnapshot(LogPosition at) implements Action {}

    /** The machine's state is that of the snapshot, which is in the store. */
    record Restore(Snapshot snapshot) implements Action {}

    /** Remove the chunks of all snapshots at or below {@code upTo} but these. */
    record DropChunks(Index upTo, List<SnapshotId> except) implements Action {
        public DropChunks {
            except = List.copyOf(except);
        }
    }

    /** Remove the chunks of that snapshot, which no event names. */
    record DropSnapshot(SnapshotId snapshot) implements Action {}

    /** Say how many of the snapshot's pieces are in the store. */
    record FindChunks(Snapshot snapshot) implements Action {}

    /** Send to another replica; may be lost. */
    record SendPiece(ReplicaId to, SnapshotChunkMessage message) implements Action {}

    /** Read that piece and send it to who asked, or why it cannot be read. */
    record SendChunk(SnapshotChunkMessage.FetchChunk asked) implements Action {}

    /** Write the chunk to the store, over an existing one, and report that. */
    record StoreChunk(SnapshotId snapshot, int chunk, Payload bytes) implements Action {}

    /** Read the whole snapshot back and say whether it is what its digests say. */
    record CheckSnapshot(Snapshot snapshot) implements Action {}
}
