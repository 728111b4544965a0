package io.ringfence.protocol.internal.simulation;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.effects.EncodedDecision;
import io.ringfence.protocol.internal.effects.EntryEffects;
import io.ringfence.protocol.internal.effects.PendingEffects;
import io.ringfence.protocol.internal.effects.ScheduledTimer;
import io.ringfence.protocol.internal.effects.TimerWindow;
import io.ringfence.protocol.internal.leader.LeaderRules;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.log.Growth;
import io.ringfence.protocol.internal.session.Decider;
import io.ringfence.protocol.internal.session.DecidingState;
import io.ringfence.protocol.internal.session.EffectsLimits;
import io.ringfence.protocol.internal.simulation.SimTimerStore.Change;
import io.ringfence.protocol.internal.simulation.SimTimerStore.Kind;
import io.ringfence.protocol.internal.types.TypeReaders;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Keeps most timers of a state machine on a slow disk, and the others in the heap. A key moves
 * between the two when it is scheduled again. {@link SimEffects} has the properties.
 */
final class SimStoredTimers {
    static final String FEATURE = "stored timers";

    record State(EntryId plain, SimTimerStore timers) {}

    private record Read(ScheduledTimer from, boolean findsNothing) {}

    /** The last read that each leader has completed. */
    private final Map<SimNode, Read> reads = new HashMap<>();

    private final SimTimerOwners owners;
    private boolean active;
    private long completed;

    SimStoredTimers(SimTimerOwners owners) {
        this.owners = owners;
    }

    /** Half of the runs with timers store them, and half of those have several entities. */
    static SimFeature feature(Simulation run) {
        boolean drawn = run.draws().has(FEATURE, 50);
        boolean byKey = run.draws().has(SimTimerOwners.FEATURE, 50);
        SimStoredTimers timers = run.world().ledger().decisions().storedTimers();
        return new SimFeature() {
            @Override
            public void beforeStart() {
                if (!drawn || !run.settings().effects()) return;
                run.recorded("store-timers");
                timers.activate();
                if (!byKey) return;
                run.recorded("timers-by-key");
                timers.owners.activate();
            }
        };
    }

    void activate() {
        active = true;
    }

    boolean isActive() {
        return active;
    }

    long completedReads() {
        return completed;
    }

    /** Every second tick completes the read that the node's leader waits for. */
    void onTick(SimNode n, long chance) {
        if (!active || !LeaderRules.awaitsRead(n.leader)) return;
        int dice = Math.floorMod(chance >> 8, 6);
        if (dice > 2) return;
        var ahead = (DecidingState<?>) n.leader.replication().orElseThrow().ahead().orElseThrow();
        reads.put(n, new Read(((State) ahead.state()).timers().window().horizon(), dice == 0));
        completed++;
    }

    void onLeaderEnded(SimNode n) {
        reads.remove(n);
    }

    Decider<State> around(Decider<EntryId> plain, SimNode n) {
        return new Storing(this, n, plain);
    }

    private record Storing(SimStoredTimers disk, SimNode node, Decider<EntryId> plain)
            implements Decider<State> {
        @Override
        public EncodedDecision<State> decide(State state, Entry command, int version) {
            disk.owners.onDecided(command);
            EncodedDecision<EntryId> made = plain.decide(state.plain(), command, version);
            return storing(state, made, made.effects());
        }

        @Override
        public EncodedDecision<State> onTimer(
                State state, String key, EntryId id, long stampMillis, int version) {
            EncodedDecision<EntryId> made =
                    plain.onTimer(state.plain(), key, id, stampMillis, version);
            return storing(state, made, made.effects().firing(key, stampMillis));
        }

        private static EncodedDecision<State> storing(
                State state, EncodedDecision<EntryId> made, EntryEffects wanted) {
            if (made.refusal().isPresent()) return with(made, state);
            Map<String, ScheduledTimer> left = new HashMap<>(state.timers().disk());
            List<Change> changes = new ArrayList<>();
            wanted.fired().map(left::remove).ifPresent(t -> changes.add(state.timers().due(t)));
            List<String> ended = new ArrayList<>(wanted.cancelled());
            wanted.scheduled().forEach(timer -> ended.add(timer.key()));
            for (String key : ended) {
                if (left.containsKey(key)) {
                    changes.add(new Change(Kind.CANCELLED, left.remove(key)));
                }
            }
            List<ScheduledTimer> inHeap = new ArrayList<>();
            for (ScheduledTimer timer : wanted.scheduled()) {
                if (made.after().index().value() % 3 == 0) inHeap.add(timer);
                else changes.add(new Change(Kind.STORED, timer));
            }
            List<Payload> events = new ArrayList<>(made.events());
            if (!changes.isEmpty()) {
                events.set(0, SimTimerStore.event(events.get(0).utf8(), changes));
            }
            return new EncodedDecision<>(
                    events,
                    made.reply(),
                    Optional.empty(),
                    new State(made.after(), state.timers().after(events)),
                    null,
                    EntryEffects.of(ended, inHeap, wanted.outboxes()).sending(wanted.sent()));
        }

        private static <S> EncodedDecision<S> with(EncodedDecision<?> made, S after) {
            return new EncodedDecision<>(
                    made.events(),
                    made.reply(),
                    made.refusal(),
                    after,
                    made.decoded(),
                    made.effects(),
                    made.commandType(),
                    made.awaitsUpgrade());
        }

        @Override
        public boolean hasTimersByKey() {
            return disk.owners.isActive();
        }

        @Override
        public List<ScheduledTimer> timersOf(State state, Payload command, PendingEffects heap) {
            return Stream.concat(state.timers().disk().values().stream(), heap.timers().stream())
                    .filter(
                            timer ->
                                    disk.owners.ofTimer(timer.key())
                                            == disk.owners.ofCommand(command))
                    .toList();
        }

        @Override
        public TimerWindow storedTimers(State state) {
            return state.timers().window();
        }

        @Override
        public Optional<State> withMoreTimers(State state) {
            return Optional.ofNullable(disk.reads.get(node))
                    .filter(read -> read.from().equals(storedTimers(state).horizon()))
                    .map(
                            read ->
                                    new State(
                                            state.plain(),
                                            state.timers().read(read.findsNothing())));
        }

        @Override
        public EncodedDecision<State> postponed(State state, ScheduledTimer later) {
            List<Change> changes =
                    List.of(
                            state.timers().due(state.timers().disk().get(later.key())),
                            new Change(Kind.STORED, later));
            List<Payload> events = List.of(SimTimerStore.event(SimTimerStore.POSTPONED, changes));
            State after = new State(state.plain(), state.timers().after(events));
            return new EncodedDecision<>(
                    events, Payload.EMPTY, Optional.empty(), after, null, EntryEffects.NONE);
        }

        @Override
        public Storing readBy(TypeReaders readers) {
            Decider<EntryId> limited = plain.readBy(readers);
            return limited.equals(plain) ? this : new Storing(disk, node, limited);
        }

        @Override
        public Optional<String> unreadable(EncodedDecision<State> decision) {
            return plain.unreadable(with(decision, decision.after().plain()));
        }

        @Override
        public Optional<String> keyOf(Payload command) {
            return plain.keyOf(command);
        }

        @Override
        public Growth declaredGrowth(Payload command) {
            return plain.declaredGrowth(command);
        }

        @Override
        public Growth growth(State before, State after) {
            return plain.growth(before.plain(), after.plain());
        }

        @Override
        public EffectsLimits limits() {
            return plain.limits();
        }
    }
}
