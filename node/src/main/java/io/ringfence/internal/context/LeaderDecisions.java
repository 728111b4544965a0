package io.ringfence.internal.context;

import io.ringfence.api.Codec;
import io.ringfence.api.StateMachine;
import io.ringfence.api.internal.EventSourcedMachine;
import io.ringfence.api.internal.MachineFormats;
import io.ringfence.api.internal.codec.DataFormat;
import io.ringfence.api.internal.codec.ReleaseTypes;
import io.ringfence.api.internal.values.MutationGuard;
import io.ringfence.internal.metrics.Traces;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.InSession;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.leader.LeaderState;
import io.ringfence.protocol.leader.Replication;
import io.ringfence.protocol.log.Content;
import io.ringfence.protocol.log.Entry;
import io.ringfence.protocol.log.Growth;
import io.ringfence.protocol.log.SpeculativeState;
import io.ringfence.protocol.replica.SafetyRules;
import io.ringfence.protocol.session.DecidingState;
import io.ringfence.protocol.session.Sessions;
import io.ringfence.protocol.types.TypeReaders;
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

    /** The sessions of the local replica after an entry, and that entry's steady time. */
    public record AppliedSessions(Index at, Sessions sessions, long steadyMillis) {}

    /** The state of the local replica after an entry. */
    public record AppliedState(EntryId at, Object state) {}

    private final GroupTypes types;
    private final Traces traces;
    private final boolean inspected;
    private final MutationGuard guard;
    private volatile Optional<AppliedState> state = Optional.empty();
    private final Optional<SpeculativeState> fixedState;
    private final MachineErrors errors;
    private final GroupEffects effects;
    private final boolean hasTimers;
    private final AtomicReference<Computed> computed = new AtomicReference<>();
    private volatile AppliedSessions applied = new AppliedSessions(Index.ZERO, Sessions.NONE, 0);

    private LeaderDecisions(
            String group,
            StateMachine<?, ?, ?> machine,
            GroupEffects effects,
            Traces traces,
            boolean inspected,
            GroupTypes types) {
        this.traces = traces;
        this.inspected = inspected;
        this.guard =
                machine instanceof EventSourcedMachine<?, ?, ?, ?> m
                        ? m.guard(true)
                        : new MutationGuard(true, false);
        this.effects = effects;
        this.hasTimers = machine instanceof EventSourcedMachine<?, ?, ?, ?> m && m.hasTimers();
        this.types = types;
        this.errors = new MachineErrors(group);
        this.fixedState =
                machine instanceof EventSourcedMachine
                        ? Optional.empty()
                        : Optional.of(new CommandDecoder(machine, types.limits(TypeReaders.NONE)));
    }

    private LeaderDecisions() {
        this.traces = Traces.NONE;
        this.inspected = false;
        this.guard = new MutationGuard(true, false);
        this.effects = GroupEffects.none();
        this.hasTimers = false;
        this.types = GroupTypes.none();
        this.errors = new MachineErrors("");
        this.fixedState = Optional.of(SpeculativeState.COMMANDS);
    }

    /** For a group whose leader does not decode commands. */
    public static LeaderDecisions none() {
        return new LeaderDecisions();
    }

    public static LeaderDecisions of(
            String group, StateMachine<?, ?, ?> machine, GroupEffects effects) {
        return of(group, machine, effects, Traces.NONE, false);
    }

    /**
     * @param inspected whether the inspector is turned on
     */
    public static LeaderDecisions of(
            String group,
            StateMachine<?, ?, ?> machine,
            GroupEffects effects,
            Traces traces,
            boolean inspected) {
        return of(group, machine, effects, traces, inspected, GroupTypes.of(machine, false));
    }

    public static LeaderDecisions of(
            String group,
            StateMachine<?, ?, ?> machine,
            GroupEffects effects,
            Traces traces,
            boolean inspected,
            GroupTypes types) {
        return new LeaderDecisions(group, machine, effects, traces, inspected, types);
    }

    public GroupTypes types() {
        return types;
    }

    public Traces traces() {
        return traces;
    }

    /** For an event-sourced state machine. It outlasts the epochs of this node. */
    public MutationGuard guard() {
        return guard;
    }

    /** Whether the inspector is turned on, so that decisions record the types of their commands. */
    public boolean isInspected() {
        return inspected;
    }

    /** The local replica reports its state for the inspector; null while it has none. */
    public void state(EntryId at, Object now) {
        if (inspected) state = Optional.ofNullable(now).map(any -> new AppliedState(at, now));
    }

    public Optional<AppliedState> state() {
        return state;
    }

    /** The highest data format that the replica reports to its leader. */
    public int format() {
        return types.program(false).format();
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
        return types.program(false).version();
    }

    /** Where the leader and the replica on this node log the errors of the state machine. */
    public MachineErrors errors() {
        return errors;
    }

    /** Empty if the leader decides on a state, which it gets from the local replica instead. */
    public Optional<SpeculativeState> fixedState() {
        return fixedState;
    }

    /** The local replica reports its sessions, so that a full group recognizes a retry. */
    public void applied(EntryId at, Sessions sessions, long steadyMillis) {
        applied = new AppliedSessions(at.index(), sessions, steadyMillis);
    }

    public AppliedSessions applied() {
        return applied;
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

    /**
     * Rejects a command that this release cannot decode, instead of appending it. A replica of a
     * later release might decode it, and its state would diverge.
     */
    private final class CommandDecoder implements SpeculativeState {
        private final StateMachine<?, ?, ?> machine;

        /** One for each data format. */
        private final List<Codec<?, ?>> codecs;

        private final TypeLimits limits;

        CommandDecoder(StateMachine<?, ?, ?> machine, TypeLimits limits) {
            this.limits = limits;
            Codec<?, ?> codec = machine.codec();
            this.machine = machine;
            this.codecs =
                    IntStream.rangeClosed(DataFormat.FIRST, DataFormat.CURRENT)
                            .<Codec<?, ?>>mapToObj(each -> MachineFormats.in(each, codec))
                            .toList();
        }

        @Override
        public Prepared decide(Entry command, int version, int format) {
            // Until a version is active, some replicas may not support rejection entries.
            if (version == 0) return new Prepared(command, this);
            Content.Command c = (Content.Command) command.content();
            try {
                Codec<?, ?> codec = codecs.get(Math.min(format, DataFormat.CURRENT));
                Object read = codec.decodeCommand(c.payload().toByteArray());
                Entry entry =
                        limits.gate().isOpen(ReleaseTypes.COMMANDS)
                                ? command
                                : encodedAgain(command, codec);
                return new Prepared(entry.attachDecoded(read), this, limits.ofCommand(read));
            } catch (Throwable e) {
                Optional<String> early =
                        MachineFormats.isJson(machine.codec())
                                ? limits.ofUndecodable(e)
                                : Optional.empty();
                if (early.isPresent()) return new Prepared(command, this, early);
                errors.logIfUnexpected("decoding a command", e);
                Content refused = Content.Decided.refused(ExceptionText.unreadable(e), c.session());
                return new Prepared(Entry.of(command.id(), command.stampMillis(), refused), this);
            }
        }

        /** A client names a new field also when it has its default, which the group leaves out. */
        private static <C> Entry encodedAgain(Entry entry, Codec<C, ?> codec) {
            Content.Command sent = (Content.Command) entry.content();
            Payload bytes =
                    Payload.wrap(
                            codec.encodeCommand(codec.decodeCommand(sent.payload().toByteArray())));
            return Entry.of(
                    entry.id(),
                    entry.stampMillis(),
                    new Content.Command(bytes, sent.session(), sent.metadata()));
        }

        @Override
        public SpeculativeState readBy(TypeReaders readers) {
            return readers.equals(limits.readers())
                    ? this
                    : new CommandDecoder(machine, types.limits(readers));
        }

        @Override
        public Growth growth(Payload command, Prepared decided, int format) {
            return decided.entry().content() instanceof Content.Command
                    ? DeclaredGrowth.of(machine, command, format, errors)
                    : Growth.NONE;
        }

        @Override
        public Optional<Seen> seen(InSession command) {
            AppliedSessions known = applied;
            return Optional.of(
                    new Seen(known.at(), known.sessions().isSettled(command, known.at())));
        }

        @Override
        public SpeculativeState after(Entry entry) {
            return this;
        }
    }
}
