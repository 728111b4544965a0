package io.ringfence.protocol.internal.simulation;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.InSession;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.log.Growth;
import io.ringfence.protocol.internal.log.SpeculativeState;
import java.util.List;
import java.util.Optional;

/**
 * The growth of simulated commands, and the speculative state of a leader that does not decide. A
 * third of the commands is declared to grow, a third not to, and the rest is left to a comparison.
 */
final class SimGrowth implements SpeculativeState {
    private static final List<Growth> DECLARED = List.of(Growth.NONE, Growth.UNKNOWN, Growth.GROWS);
    private static final List<Growth> FOUND =
            List.of(
                    Growth.SHRINKS,
                    Growth.UNKNOWN,
                    Growth.GROWS,
                    Growth.NONE,
                    Growth.UNKNOWN,
                    Growth.GROWS);

    /** An event-sourced state machine whose state is the entry that changed it last. */
    interface Decider extends io.ringfence.protocol.internal.session.Decider<EntryId> {
        @Override
        default Growth declaredGrowth(Payload command) {
            return declared(command);
        }

        @Override
        default Growth growth(EntryId before, EntryId after) {
            return found(after);
        }
    }

    private final SimSessions sessions;
    private SimNode leader;

    SimGrowth(SimSessions sessions) {
        this.sessions = sessions;
    }

    static Growth declared(Payload command) {
        return DECLARED.get(Math.floorMod(command.utf8().hashCode(), DECLARED.size()));
    }

    /** The result of comparing the states around that entry. */
    static Growth found(EntryId entry) {
        return FOUND.get(
                Math.floorMod(entry.index().value() + entry.epoch().value(), FOUND.size()));
    }

    /** All leaders share this state, so each names its node before it takes a step. */
    void stepOf(SimNode n) {
        leader = n;
    }

    @Override
    public Prepared decide(Entry command, int version) {
        return new Prepared(command, this);
    }

    @Override
    public Growth growth(Payload command, Prepared prepared) {
        return declared(command);
    }

    @Override
    public Optional<Seen> seen(InSession command) {
        boolean settled = sessions.isSettled(leader.applied, command);
        return Optional.of(new Seen(Index.of(leader.applied), settled));
    }

    @Override
    public SpeculativeState after(Entry entry) {
        return this;
    }
}
