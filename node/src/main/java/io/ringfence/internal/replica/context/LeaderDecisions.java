package io.ringfence.internal.replica.context;

import io.ringfence.api.StateMachine;
import io.ringfence.api.internal.EventSourcedMachine;
import io.ringfence.api.internal.MarkingCodec;
import io.ringfence.api.internal.values.MutationGuard;
import io.ringfence.machines.Suite;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.leader.LeaderState;
import io.ringfence.protocol.internal.leader.Replication;
import io.ringfence.protocol.internal.log.SpeculativeState;
import io.ringfence.protocol.internal.replica.SafetyRules;
import io.ringfence.protocol.internal.session.DecidingState;
import io.ringfence.protocol.internal.types.TypeReaders;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Defines how the leader on this node decides on commands, and passes its speculative states to the
 * local replica's state machine. If both applied the events separately, their states would soon
 * share no objects, and need twice the memory. Thread-safe.
 */
public final class LeaderDecisions {
    private record Computed(EntryId at, DecidingState<?> state) {}

    private final MutationGuard guard;
    private final Optional<SpeculativeState> fixedState;
    private final boolean hasTransactions;
    private final AtomicReference<Computed> computed = new AtomicReference<>();

    private LeaderDecisions(
            MutationGuard guard, Optional<SpeculativeState> fixedState, boolean hasTransactions) {
        this.guard = guard;
        this.hasTransactions = hasTransactions;
        this.fixedState = fixedState;
    }

    /** For a group whose leader does not decode commands. */
    public static LeaderDecisions none() {
        return fixed(SpeculativeState.COMMANDS, false);
    }

    public static LeaderDecisions of(
            StateMachine<?, ?, ?> machine,
            GroupTypes types,
            MachineErrors errors,
            PublishedState published) {
        return machine instanceof EventSourcedMachine<?, ?, ?, ?> sourced
                ? new LeaderDecisions(sourced.guard(true), Optional.empty(), false)
                : fixed(
                        new CommandDecoder(machine, types, TypeReaders.NONE, errors, published),
                        Suite.isMachine(machine));
    }

    private static LeaderDecisions fixed(SpeculativeState state, boolean hasTransactions) {
        return new LeaderDecisions(
                new MutationGuard(true, false), Optional.of(state), hasTransactions);
    }

    /** The command as the leader appends it: see {@link MarkingCodec#marked}. */
    public Payload marked(Payload command) {
        return hasTransactions ? ((MarkingCodec) Suite.codec()).marked(command) : command;
    }

    /** For an event-sourced state machine. It outlasts the epochs of this node. */
    public MutationGuard guard() {
        return guard;
    }

    /** Empty if the leader decides on a state, which it gets from the local replica instead. */
    public Optional<SpeculativeState> fixedState() {
        return fixedState;
    }

    /** Called after each step of the leader on this node. */
    void afterStep(LeaderState leader) {
        if (!leader.phase().replicates()) {
            forget();
            return;
        }
        Replication r = leader.replication().orElseThrow();
        EntryId last = r.log().lastId();
        // A committed entry may already have been applied.
        if (!last.index().isAfter(r.commitIndex())) return;
        r.ahead().ifPresent(ahead -> offer(last, ahead));
    }

    /** Offers a state to the local replica's machine, one at a time. */
    void offer(EntryId at, SpeculativeState state) {
        if (computed.get() != null || !(state instanceof DecidingState<?> decided)) return;
        computed.set(new Computed(at, decided));
    }

    /** Drops the offered state, which may be uncommitted, when the leader stops leading. */
    void forget() {
        computed.set(null);
    }

    /** The state that the leader computed after the given entry, if that is currently offered. */
    public Optional<DecidingState<?>> after(EntryId entry) {
        Computed next = computed.get();
        if (next == null || next.at().index().isAfter(entry.index())) return Optional.empty();
        computed.compareAndSet(next, null);
        boolean same = SafetyRules.ALL.mayTakeOver(next.at(), entry);
        return same ? Optional.of(next.state()) : Optional.empty();
    }
}
