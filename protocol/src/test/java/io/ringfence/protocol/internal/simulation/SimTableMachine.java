package io.ringfence.protocol.internal.simulation;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.effects.EncodedDecision;
import io.ringfence.protocol.internal.effects.EntryEffects;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.partition.Placement;
import io.ringfence.protocol.internal.partition.PlacementChange;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The state machine of the placement table. As in {@link SimDecisions}, a state is the id of the
 * entry that changed it last, and this class knows the table that each id stands for.
 */
final class SimTableMachine implements SimGrowth.Decider {
    private final Map<Payload, PlacementChange> changes = new HashMap<>();
    private final Map<EntryId, Placement> tables = new HashMap<>();

    Payload command(PlacementChange change) {
        Payload command = Payload.utf8("t" + changes.size());
        changes.put(command, change);
        return command;
    }

    Placement table(EntryId state) {
        return tables.getOrDefault(state, Placement.EMPTY);
    }

    /** The commands of other clients change nothing. */
    @Override
    public EncodedDecision<EntryId> decide(EntryId state, Entry command, int version) {
        Payload payload = ((Content.Command) command.content()).payload();
        PlacementChange change = changes.getOrDefault(payload, new PlacementChange.Read());
        try {
            tables.put(command.id(), table(state).after(change));
        } catch (IllegalArgumentException invalid) {
            return EncodedDecision.refused(state.toString(), state);
        }
        return SimDecisions.accepted(state, command.id(), List.of(), EntryEffects.NONE);
    }
}
