package io.ringfence.internal.replica.message;

import akka.actor.typed.ActorRef;
import io.ringfence.SnapshotFailure;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.leader.ReadTime;
import io.ringfence.protocol.internal.message.Local;
import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.message.SnapshotChunkMessage;
import io.ringfence.protocol.internal.values.SnapshotId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The messages of a replica. */
public interface ReplicaMessage {
    /** For the state machine alone. These messages never wait for a write. */
    sealed interface ToMachine extends ReplicaMessage {}

    /** A leader's message. The response goes to {@code leader}. */
    record Deliver(ActorRef<LeaderMessage> leader, Message message)
            implements ReplicaMessage, Wire {}

    /** Messages of one leader that arrived while this replica was busy, in order. */
    record DeliverAll(List<Deliver> messages) implements ReplicaMessage {}

    /** A periodic tick. */
    record Wake() implements ReplicaMessage {}

    /** A snapshot that was held back may be written now. */
    record SnapshotDue() implements ReplicaMessage {}

    /** Initializes a replica whose journal is empty. */
    record Initialize(Local.Start start) implements ReplicaMessage {}

    /** Process the next message in the inbox. */
    record Next() implements ReplicaMessage {}

    /**
     * Evaluate a query from this node, once all entries up to {@code at} are applied.
     *
     * @param time of the read, unless the state's last entry is later
     * @param confirmed whether the leader on this node has confirmed its epoch for the read
     */
    record RunQuery(
            long request,
            Index at,
            Payload query,
            ReadTime time,
            boolean confirmed,
            ActorRef<LeaderMessage.QueryAnswered> replyTo)
            implements ToMachine {}

    /** Entities that queries wait for were read from disk. */
    record EntitiesLoaded() implements ToMachine {}

    /** The outcome of a command that reserves something for the leader on this node. */
    record Reserved(RouterMessage.Settled settled) implements ToMachine {}

    /** The leader on this node subscribes to the results of its entries in that epoch. */
    record ReportResults(Term epoch, ActorRef<LeaderMessage> to) implements ToMachine {}

    /**
     * The leader on this node requests the machine's state, once its no-op entry is applied.
     *
     * @param bytesMax of a command
     */
    record HandOverState(EntryId fence, int bytesMax, ActorRef<LeaderMessage> to)
            implements ToMachine {}

    /** A snapshot transfer message from another replica. */
    record DeliverChunk(SnapshotChunkMessage snapshotChunkMessage)
            implements ReplicaMessage, Wire {}

    /** Reads a chunk for a backup on this node. The snapshot is retained meanwhile. */
    record ReadChunk(SnapshotId snapshot, int chunk, CompletableFuture<Payload> reader)
            implements ReplicaMessage {}

    /** The result of work outside of this actor, for the rules. */
    record Tell(Message message) implements ReplicaMessage {}

    /** A digest or snapshot was taken. The machine's state may have been replaced since. */
    record Taken(long generation, Local message) implements ReplicaMessage {}

    /** The machine's state was read from a snapshot. */
    record Restored(long generation, SnapshotId snapshot, Runnable resume)
            implements ReplicaMessage {}

    /** The machine's state cannot be read from its snapshot. */
    record RestoreFailed(long generation, SnapshotId snapshot, String reason)
            implements ReplicaMessage {}

    /**
     * The machine's state could not be written, or could not be read back.
     *
     * @param stored the snapshot, if its chunks are in the store
     */
    record SnapshotWriteFailed(
            long generation, SnapshotFailure failure, Optional<SnapshotId> stored, Throwable cause)
            implements ReplicaMessage {}

    /** A snapshot from another replica is intact, but the machine's codec cannot decode it. */
    record Undecodable(SnapshotId snapshot, Throwable cause) implements ReplicaMessage {}

    /** Requests the state of this replica. */
    record GetView(ActorRef<ReplicaView> replyTo) implements ReplicaMessage {}
}
