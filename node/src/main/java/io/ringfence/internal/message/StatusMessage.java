package io.ringfence.internal.message;

import akka.actor.typed.ActorRef;
import io.ringfence.ReplicaStatus;
import java.util.List;

/** Requests for the status of replicas, and their responses. */
public interface StatusMessage {
    /** Requests the status of the replica on this node. */
    record Report(ActorRef<Reported> replyTo) implements StatusMessage, Wire {}

    record Reported(ReplicaStatus status) implements Wire {}

    /** Requests the status of all replicas. */
    record ReportAll(ActorRef<List<ReplicaStatus>> replyTo) implements StatusMessage {}
}
