package io.ringfence.internal.context;

import io.ringfence.api.Codec;
import io.ringfence.api.StateMachine;
import io.ringfence.api.internal.EventSourcedMachine;
import io.ringfence.api.internal.MachineFormats;
import io.ringfence.api.internal.codec.DataFormat;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.leader.LeaderState;
import io.ringfence.protocol.leader.Replication;
import io.ringfence.protocol.log.Content;
import io.ringfence.protocol.log.Entry;
import io.ringfence.protocol.log.SpeculativeState;
import io.ringfence.protocol.replica.SafetyRules;
import io.ringfence.protocol.session.DecidingState;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;

/**
 * Defines how the leader on this node decides on commands, and passes its speculative states to the
 * local replica's state machine. If both applied the events separately, their states would soon
 * share no objects, and need twice the memory. Thread-safe.
 */
public final class LeaderDecisions {
    private record Computed(EntryId at, DecidingState<?> state) {}

    private final int version;
    private final int format;
    private final Optional<SpeculativeState> fixedState;
    private final MachineErrors errors;
    private final GroupEffects effects;
    private final boolean hasTimers;
    private final AtomicReference<Computed> computed = new AtomicReference<>();

    private LeaderDecisions(
            int version,
            int format,
            Optional<SpeculativeState> fixedState,
            MachineErrors errors,
            GroupEffects effects,
            boolean hasTimers) {
        this.effects = effects;
        this.hasTimers = hasTimers;
        this.version = version;
        this.format = format;
        this.fixedState = fixedState;
        this.errors = errors;
    }

    /** For a group whose leader does not decode commands. */
    public static LeaderDecisions none() {
        return new LeaderDecisions(
                0,
                0,
                Optional.of(SpeculativeState.COMMANDS),
                new MachineErrors(""),
                GroupEffects.none(),
                false);
    }

    public static LeaderDecisions of(
            String group, StateMachine<?, ?, ?> machine, GroupEffects effects) {
        MachineErrors errors = new MachineErrors(group);
        boolean byState = machine instanceof EventSourcedMachine;
        return new LeaderDecisions(
                machine.version(),
                MachineFormats.HIGHEST,
                byState
                        ? Optional.empty()
                        : Optional.of(CommandDecoder.of(machine.codec(), errors)),
                errors,
                effects,
                machine instanceof EventSourcedMachine<?, ?, ?, ?> m && m.hasTimers());
    }

    /** The highest data format that the replica reports to its leader. */
    public int format() {
        return format;
    }

    /** Whether the state machine overrides {@code onTimer}, or an outbox has a handler here. */
    public boolean usesEffects() {
        return hasTimers || effects.hasHandlers();
    }

    public GroupEffects effects() {
        return effects;
    }

    /** The state machine version of this release. */
    public int version() {
        return version;
    }

    /** Where the leader and the replica on this node log the errors of the state machine. */
    public MachineErrors errors() {
        return errors;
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
        r.ahead().ifPresent(state -> offer(last, state));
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
    public Optional<DecidingState<?>> after(EntryId applied) {
        Computed next = computed.get();
        if (next == null || next.at().index().isAfter(applied.index())) return Optional.empty();
        computed.compareAndSet(next, null);
        boolean same = SafetyRules.ALL.mayTakeOver(next.at(), applied);
        return same ? Optional.of(next.state()) : Optional.empty();
    }

    /**
     * Rejects a command that this release cannot decode, instead of appending it. A replica of a
     * later release might decode it, and its state would diverge.
     *
     * @param codecs one for each data format
     */
    private record CommandDecoder(List<Codec<?, ?>> codecs, MachineErrors errors)
            implements SpeculativeState {
        static CommandDecoder of(Codec<?, ?> codec, MachineErrors errors) {
            List<Codec<?, ?>> codecs =
                    IntStream.rangeClosed(DataFormat.FIRST, DataFormat.CURRENT)
                            .<Codec<?, ?>>mapToObj(format -> MachineFormats.in(format, codec))
                            .toList();
            return new CommandDecoder(codecs, errors);
        }

        @Override
        public Decided decide(Entry command, int version, int format) {
            // Until a version is active, some replicas may not support rejection entries.
            if (version == 0) return new Decided(command, this);
            Content.Command c = (Content.Command) command.content();
            try {
                Object read =
                        codecs.get(Math.min(format, DataFormat.CURRENT))
                                .decodeCommand(c.payload().toByteArray());
                return new Decided(command.attachDecoded(read), this);
            } catch (Throwable e) {
                errors.logIfUnexpected("decoding a command", e);
                Content refused = Content.Decided.refused(ExceptionText.unreadable(e), c.session());
                return new Decided(Entry.of(command.id(), command.stampMillis(), refused), this);
            }
        }

        @Override
        public SpeculativeState after(Entry entry) {
            return this;
        }
    }
}
