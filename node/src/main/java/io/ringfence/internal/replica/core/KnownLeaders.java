package io.ringfence.internal.replica.core;

import akka.actor.typed.ActorRef;
import io.ringfence.internal.replica.message.LeaderMessage;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.values.Failure;
import io.ringfence.protocol.internal.values.LeaderId;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * For each node, the last leader that contacted this replica from there, and its address. A stale
 * leader on another node does not replace the live one.
 */
final class KnownLeaders {
    private record Contact(LeaderId id, ActorRef<LeaderMessage> ref) {}

    private final Map<ReplicaId, Contact> byLocalReplica = new HashMap<>();

    void remember(LeaderId id, ActorRef<LeaderMessage> ref) {
        byLocalReplica.put(id.replica(), new Contact(id, ref));
    }

    /** Empty if another leader on the same node has contacted this replica since. */
    Optional<ActorRef<LeaderMessage>> addressOf(LeaderId id) {
        return Optional.ofNullable(byLocalReplica.get(id.replica()))
                .filter(last -> last.id().equals(id))
                .map(Contact::ref);
    }

    /** Notifies only the leader on this node. A remote one just gets no responses for a while. */
    void notifyLocalLeader(ReplicaId localReplica, Failure failure) {
        Optional.ofNullable(byLocalReplica.get(localReplica))
                .ifPresent(here -> here.ref().tell(new LeaderMessage.LocalReplicaFailed(failure)));
    }
}
