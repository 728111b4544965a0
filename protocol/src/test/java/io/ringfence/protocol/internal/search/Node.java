package io.ringfence.protocol.internal.search;

import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.replica.ReplicaLines;
import io.ringfence.protocol.internal.replica.ReplicaState;
import io.ringfence.protocol.internal.replica.VolatileState;
import io.ringfence.protocol.internal.values.SnapshotId;
import java.util.Map;

/**
 * A replica with its state machine and its snapshots, as a value.
 *
 * @param store the only chunk of each snapshot
 * @param damaged whether a fault was injected that justifies a quarantine
 */
record Node(
        ReplicaState state,
        VolatileState volatileState,
        Machine machine,
        Map<SnapshotId, Payload> store,
        boolean damaged) {

    /**
     * A state machine whose state is the digest of its entries.
     *
     * @param wrong whether the state was altered, so that it differs from the other replicas'
     * @param lost whether its snapshot could not be restored, so that it applies nothing
     */
    record Machine(long applied, int chain, boolean wrong, boolean lost) {
        static final Machine EMPTY = new Machine(0, 0, false, false);

        Payload bytes() {
            return Payload.utf8(chain + " " + wrong);
        }

        static Machine restored(Index at, Payload bytes) {
            String text = bytes.utf8();
            int chain = Integer.parseInt(text.substring(0, text.indexOf(' ')));
            return new Machine(at.value(), chain, text.endsWith("true"), false);
        }
    }

    static Node blank(ReplicaId id) {
        return new Node(ReplicaState.blank(id), VolatileState.NONE, Machine.EMPTY, Map.of(), false);
    }

    Node damagedTo(ReplicaState state, Machine machine, Map<SnapshotId, Payload> store) {
        return new Node(state, volatileState, machine, store, true);
    }

    @Override
    public String toString() {
        return ReplicaLines.replica(state, volatileState);
    }
}
