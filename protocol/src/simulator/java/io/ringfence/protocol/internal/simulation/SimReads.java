package io.ringfence.protocol.internal.simulation;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.effects.EncodedDecision;
import io.ringfence.protocol.internal.effects.StateUnavailable;
import io.ringfence.protocol.internal.leader.LeaderDecision;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.session.EffectsLimits;
import java.util.Optional;
import java.util.function.Supplier;

/** Makes the reads of a state fail, which a leader needs for its decisions. */
final class SimReads {
    static final String NO_ENTRY = "a failed read makes no entry";

    private boolean armed;
    private boolean refuses;
    private long failures;

    /** Whether the next read of any leader fails. */
    void failNext(boolean fails) {
        armed = fails;
    }

    /** A mutant: the failure is taken for that of the user's code. */
    void refuseOnFailure() {
        refuses = true;
    }

    long failures() {
        return failures;
    }

    /** A leader's step; empty if a read has failed in it. */
    Optional<LeaderDecision> step(Supplier<LeaderDecision> rules) {
        long before = failures;
        try {
            LeaderDecision decision = rules.get();
            Ledger.check(
                    failures == before,
                    NO_ENTRY,
                    () -> "the step goes on to " + decision.actions());
            return Optional.of(decision);
        } catch (StateUnavailable e) {
            return Optional.empty();
        }
    }

    /** The same decider, which reads before each decision. */
    SimGrowth.Decider before(SimGrowth.Decider plain) {
        return new Reading(this, plain);
    }

    private EncodedDecision<EntryId> read(
            EntryId state, Supplier<EncodedDecision<EntryId>> deciding) {
        if (!armed) return deciding.get();
        armed = false;
        failures++;
        if (refuses) return EncodedDecision.refused("a page is damaged", state);
        throw new StateUnavailable("a page is damaged");
    }

    private record Reading(SimReads reads, SimGrowth.Decider plain) implements SimGrowth.Decider {
        @Override
        public EncodedDecision<EntryId> decide(EntryId state, Entry command, int version) {
            return reads.read(state, () -> plain.decide(state, command, version));
        }

        @Override
        public EncodedDecision<EntryId> onTimer(
                EntryId state, String key, EntryId id, long stampMillis, int version) {
            return reads.read(state, () -> plain.onTimer(state, key, id, stampMillis, version));
        }

        @Override
        public Optional<String> unreadable(EncodedDecision<EntryId> decision) {
            return plain.unreadable(decision);
        }

        @Override
        public Optional<String> keyOf(Payload command) {
            return plain.keyOf(command);
        }

        @Override
        public EffectsLimits limits() {
            return plain.limits();
        }
    }
}
