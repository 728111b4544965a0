package io.ringfence.internal.message;

import akka.actor.typed.ActorRef;
import io.ringfence.SnapshotFailure;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.SnapshotId;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.message.Local;
import io.ringfence.protocol.message.Message;
import io.ringfence.protocol.message.SnapshotChunkMessage;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/** The messages of a replica. */
public interface ReplicaMessage {
    /** For the state machine alone. These messages never wait for a write. */
    sealed interface ToMachine extends ReplicaMessage {}

    /** A leader's message. The answer goes to {@code leader}. */
    record Deliver(ActorRef<LeaderMessage> leader, Message message)
            implements ReplicaMessage, Wire {}

    /** Messages of one leader that arrived while this replica was busy, in order. */
    record DeliverAll(List<Deliver> messages) implements ReplicaMessage {}

    /** Time passed. */
    record Wake() implements ReplicaMessage {}

    /** A snapshot that was held back may be written now. */
    record SnapshotDue() implements ReplicaMessage {}

    /** The journal was empty. */
    record Begin(Local.Start start) implements ReplicaMessage {}

    /** The next that waits in the inbox is due. */
    record Next() implements ReplicaMessage {}

    /**
     * Evaluate a query from this node, once all entries up to {@code at} are applied.
     *
     * @param clockMillis of the leader that confirmed its epoch for it; empty for a read without
     *     one
     */
    record RunQuery(
            long request,
            Index at,
            Payload query,
            OptionalLong clockMillis,
            ActorRef<LeaderMessage.QueryAnswered> replyTo)
            implements ToMachine {}

    /** The outcome of a command that reserves something for the leader on this node. */
    record Reserved(RouterMessage.Settled settled) implements ToMachine {}

    /** The leader on this node wants the results of its own entries of that epoch. */
    record ReportResults(Term epoch, ActorRef<LeaderMessage> to) implements ToMachine {}

    /**
     * The leader on this node wants the machine's state, once its first entry is applied.
     *
     * @param bytesMax of the events and the reply of one command, together
     */
    record HandOverState(EntryId fence, int bytesMax, ActorRef<LeaderMessage> to)
            implements ToMachine {}

    /** A piece of a snapshot, from another replica. */
    record DeliverChunk(SnapshotChunkMessage snapshotChunkMessage)
            implements ReplicaMessage, Wire {}

    /** Somebody on this node reads a snapshot of this replica, which stays meanwhile. */
    record ReadChunk(SnapshotId snapshot, int chunk, CompletableFuture<Payload> reader)
            implements ReplicaMessage {}

    /** The result of work outside of this actor, for the rules. */
    record Tell(Message message) implements ReplicaMessage {}

    /** A digest or snapshot of the state machine, which may have another state by now. */
    record Taken(long beginning, Local message) implements ReplicaMessage {}

    /** The machine's state was read from a snapshot. */
    record Restored(long beginning, SnapshotId snapshot, Runnable goOn) implements ReplicaMessage {}

    /** The machine's state cannot be read from its snapshot. */
    record Unrestored(long beginning, SnapshotId snapshot, String reason)
            implements ReplicaMessage {}

    /**
     * The machine's state could not be written, or could not be read back.
     *
     * @param stored the snapshot, if its chunks are in the store
     */
    record Unwritten(
            long beginning, SnapshotFailure failure, Optional<SnapshotId> stored, Throwable cause)
            implements ReplicaMessage {}

    /** A snapshot from another replica is intact, but the machine's codec cannot decode it. */
    record Undecodable(SnapshotId snapshot, Throwable cause) implements ReplicaMessage {}

    /** Asks for the state of this replica. */
    record Look(ActorRef<ReplicaView> replyTo) implements ReplicaMessage {}
}
