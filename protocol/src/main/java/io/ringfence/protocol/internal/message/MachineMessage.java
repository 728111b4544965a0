package io.ringfence.protocol.internal.message;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.effects.Acknowledgement;
import io.ringfence.protocol.internal.log.SpeculativeState;
import java.util.Optional;

/** A message from a replica's state machine to the rules on the same node. */
public sealed interface MachineMessage extends Message {
    /** To a leader: the state of the local replica's machine, right after that entry. */
    record StateTaken(EntryId at, SpeculativeState state) implements MachineMessage {}

    /**
     * To a replica: its state machine has halted at that entry, because this release does not
     * support the entry or its state machine version. The reason is human-readable.
     */
    record Halted(EntryId at, String reason) implements MachineMessage {}

    /**
     * To a leader: events of an outbox were delivered, or an operator skips them.
     *
     * @param command decided in the same entry, unless the last event has already been removed from
     *     the outbox
     */
    record Acknowledge(long request, Acknowledgement acknowledgement, Optional<Payload> command)
            implements MachineMessage {}
}
