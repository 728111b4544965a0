package io.ringfence.app.internal.recovery;

import io.ringfence.persistence.Journal;
import io.ringfence.protocol.ReplicaId;

/** A replica and the name of its group: what a data directory belongs to. */
public record GroupReplica(String group, ReplicaId replica) {
    String persistenceId() {
        return Journal.persistenceId(group, replica);
    }
}
