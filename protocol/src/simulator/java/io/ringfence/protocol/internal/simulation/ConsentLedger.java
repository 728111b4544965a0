package io.ringfence.protocol.internal.simulation;

import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.Founding;
import io.ringfence.protocol.internal.message.Consent;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Which nodes object to the creation of the group, and whether an operator has asked for it. */
final class ConsentLedger {
    private final Set<ReplicaId> objecting = new TreeSet<>();
    private Optional<ReplicaId> asked = Optional.empty();
    private boolean committed;

    /** Ends an earlier request. */
    void object(ReplicaId node) {
        objecting.add(node);
        asked = Optional.empty();
    }

    /** The operator repeats the request at that node until the group commits an entry. */
    void init(ReplicaId node) {
        asked = Optional.of(node);
        committed = false;
    }

    void onCommitted() {
        committed = true;
    }

    Consent of(ReplicaId node) {
        if (!committed && asked.equals(Optional.of(node))) return Consent.REQUESTED;
        return objecting.contains(node) ? Consent.objection(node + " has no data") : Consent.TACIT;
    }

    void onFounded(Founding founding) {
        Ledger.check(
                founding.isAnew() || objecting.isEmpty() || asked.isPresent(),
                "no group is created unasked",
                "objections of " + objecting);
    }
}
