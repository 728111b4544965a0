package io.ringfence.protocol.message;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.effects.Acknowledgement;
import io.ringfence.protocol.log.StateAhead;
import java.util.Optional;

/** What the state machine of a replica tells the rules on the same node. */
public sealed interface MachineMessage extends Message {
    /** To a leader: the state of the local replica's machine, right after that entry. */
    record StateTaken(EntryId at, StateAhead state) implements MachineMessage {}

    /**
     * To a replica: its machine applies nothing from that entry on, because the process does not
     * know the entry, or the version by which it counts. A sentence for people says so.
     */
    record Halted(EntryId at, String reason) implements MachineMessage {}

    /**
     * To a leader: events of an outbox were delivered, or an operator skips them.
     *
     * @param command is decided in the same entry, unless the last event has left the outbox
     *     already
     */
    record Acknowledge(long request, Acknowledgement acknowledgement, Optional<Payload> command)
            implements MachineMessage {}
}
