package io.ringfence.internal.replica.message;

import akka.actor.typed.ActorRef;
import io.ringfence.ReplicaStatus;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.values.SnapshotId;
import java.util.List;
import java.util.Optional;

/** Requests for the status of replicas, and their responses. */
public interface StatusMessage {
    /** Requests the status of the replica on this node. */
    record Report(ActorRef<Reported> replyTo) implements StatusMessage, Wire {}

    /**
     * @param newest the snapshot that peers may fetch; an earlier release names none
     */
    record Reported(ReplicaStatus status, Optional<Newest> newest) implements Wire {}

    /**
     * @param witness the replica that computed the snapshot's state (ADR 0059)
     */
    record Newest(SnapshotId id, ReplicaId witness) {}

    /** Requests the status of all replicas. */
    record ReportAll(ActorRef<List<ReplicaStatus>> replyTo) implements StatusMessage {}
}
