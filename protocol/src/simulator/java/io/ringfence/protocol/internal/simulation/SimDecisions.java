package io.ringfence.protocol.internal.simulation;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.effects.EncodedDecision;
import io.ringfence.protocol.internal.effects.EntryEffects;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.log.SpeculativeState;
import io.ringfence.protocol.internal.message.MachineMessage;
import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.replica.SafetyRules;
import io.ringfence.protocol.internal.session.Decider;
import io.ringfence.protocol.internal.session.DecidingState;
import io.ringfence.protocol.internal.session.Sessions;
import io.ringfence.protocol.internal.types.TypeReaders;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A simulated event-sourced state machine. Its state is the id of the entry that changed it last,
 * and each decision records the state that it was made in.
 */
final class SimDecisions {
    private static final String MADE = "a decision is made on what is committed before it";

    /** A state machine with a model of its own, which follows the committed log. */
    interface Machine extends SimGrowth.Decider {
        void commit(Entry entry);

        /** Discards the entries after {@code index}, from which the group was recovered. */
        void cutAfter(int index);
    }

    /** The speculative state that a leader offers to its local state machine, as of an entry. */
    private record Offered(EntryId at, SpeculativeState state) {}

    private final List<EntryId> ids = new ArrayList<>();

    /** The state after each entry of the log. */
    private final List<EntryId> states = new ArrayList<>();

    /** The data format after each entry of the log. */
    private final List<Integer> formats = new ArrayList<>();

    /** The newest kind of event up to each entry of the log: see {@link SimRelease}. */
    private final List<Integer> kinds = new ArrayList<>();

    private final SimSessions sessions;
    private final Map<SimNode, EntryId> wanted = new HashMap<>();
    private final Map<SimNode, Offered> offered = new HashMap<>();
    private final SimEffects effects = new SimEffects();
    private final SimConsumers consumers = new SimConsumers(effects);
    private final SimReads reads = new SimReads();
    private final SimStoredTimers storedTimers = new SimStoredTimers(effects.owners());
    private SimGrowth.Decider decider = SimDecisions::decide;
    private long made;
    private long refused;
    private long takenOver;

    SimDecisions(SimSessions sessions) {
        this.sessions = sessions;
    }

    /** From now on decisions have timers and outboxes. */
    void useEffects() {
        decider = new SimEffects.Machine();
    }

    void use(SimGrowth.Decider machine) {
        decider = machine;
    }

    SimReads reads() {
        return reads;
    }

    SimStoredTimers storedTimers() {
        return storedTimers;
    }

    SimConsumers consumers() {
        return consumers;
    }

    SimEffects effects() {
        return effects;
    }

    static EncodedDecision<EntryId> decide(EntryId state, Entry command, int version) {
        Content.Command c = (Content.Command) command.content();
        String found = state.toString();
        // The session client would treat a rejection as a lost response.
        boolean refuses = c.session().isEmpty() && c.payload().hashCode() % 4 == 0;
        if (refuses) return EncodedDecision.refused(found, state);
        return accepted(state, command.id(), List.of(), EntryEffects.NONE);
    }

    /** The first event of a decision records the state that it was made in. */
    static EncodedDecision<EntryId> accepted(
            EntryId state, EntryId id, List<Payload> further, EntryEffects effects) {
        List<Payload> events = new ArrayList<>(further);
        events.add(0, Payload.utf8(state.toString()));
        return new EncodedDecision<>(events, events.get(0), Optional.empty(), id, null, effects);
    }

    // The model of the committed log.

    void cutAfter(int index) {
        ids.subList(index, ids.size()).clear();
        states.subList(index, states.size()).clear();
        formats.subList(index, formats.size()).clear();
        kinds.subList(index, kinds.size()).clear();
        effects.cutAfter(index);
        consumers.cutAfter(index);
        if (decider instanceof Machine machine) machine.cutAfter(index);
    }

    void commit(Entry entry) {
        EntryId before = states.isEmpty() ? EntryId.ZERO : states.get(states.size() - 1);
        ids.add(entry.id());
        states.add(after(before, entry));
        int kind = entry.content() instanceof Content.Decided c ? SimRelease.kindOf(c.events()) : 0;
        kinds.add(Math.max(kind, newestKind(kinds.size())));
        consumers.commit(entry);
        effects.commit(entry);
        if (decider instanceof Machine machine) machine.commit(entry);
        formats.add(
                entry.content() instanceof Content.VersionRaised c
                        ? c.format()
                        : format(formats.size()));
    }

    int newestKind(long applied) {
        return applied == 0 ? 0 : kinds.get((int) applied - 1);
    }

    private int format(long applied) {
        return applied == 0 ? 0 : formats.get((int) applied - 1);
    }

    private EntryId after(EntryId before, Entry entry) {
        if (!(entry.content() instanceof Content.Decided c)) return before;
        // A duplicate command, an acknowledgement, a postponed timer, or a rejection by the leader.
        boolean undecided =
                c.events().isEmpty()
                        && (c.session().isPresent()
                                || c.refusal()
                                        .filter(why -> Character.isDigit(why.charAt(0)))
                                        .isEmpty());
        if (undecided || SimTimerStore.postpones(c.events())) return before;
        String found = c.refusal().orElseGet(() -> c.events().get(0).utf8().split(" ", -1)[0]);
        Ledger.check(found.equals(before.toString()), MADE, "entry and state:", entry, found);
        if (c.refusal().isPresent()) refused++;
        else made++;
        return c.refusal().isPresent() ? before : entry.id();
    }

    EntryId stateAfter(long applied) {
        return applied == 0 ? EntryId.ZERO : states.get((int) applied - 1);
    }

    private SpeculativeState at(SimNode n, long applied) {
        Decider<EntryId> plain = n.release.decider(reads.before(decider));
        if (!storedTimers.isActive()) {
            return at(consumers.around(plain, n), stateAfter(applied), applied);
        }
        // The replica has either applied the whole log, or was just restored from a snapshot.
        SimTimerStore timers = effects.storedAfter(applied);
        if (applied % 2 == 0) timers = timers.restored();
        var state = new SimStoredTimers.State(stateAfter(applied), timers);
        return at(consumers.around(storedTimers.around(plain, n), n), state, applied);
    }

    private <S> SpeculativeState at(Decider<S> machine, S state, long applied) {
        Sessions open = sessions.after(applied);
        return new DecidingState<>(
                machine,
                state,
                open,
                format(applied),
                effects.after(applied),
                sessions.stepsMillis(applied));
    }

    // The nodes.

    /** The node's leader requests the state, once {@code fence} is applied. */
    void want(SimNode n, EntryId fence) {
        wanted.put(n, fence);
    }

    /** The state that the node's leader has requested, once it is available. */
    Optional<Message> handOver(SimNode n) {
        EntryId fence = wanted.get(n);
        if (fence == null || !n.leading || n.lost || n.applied < fence.index().value()) {
            return Optional.empty();
        }
        wanted.remove(n);
        // The state machine may be ahead of its replica's log.
        EntryId last = ids.get((int) n.applied - 1);
        return Optional.of(new MachineMessage.StateTaken(last, at(n, n.applied)));
    }

    /** Offers one state at a time: the next only after the last was adopted or discarded. */
    void offer(SimNode n) {
        n.leader
                .replication()
                .filter(r -> r.ahead().filter(DecidingState.class::isInstance).isPresent())
                .map(r -> new Offered(r.log().lastId(), r.ahead().get()))
                .ifPresent(o -> offered.putIfAbsent(n, o));
    }

    void onApplied(SimNode n, Entry entry, SafetyRules rules) {
        Offered o = offered.get(n);
        if (o == null || o.at().index().isAfter(entry.index())) return;
        offered.remove(n);
        if (!rules.mayTakeOver(o.at(), entry.id())) return;
        takenOver++;
        Ledger.check(
                o.state().readBy(TypeReaders.NONE).equals(at(n, entry.index().value())),
                "each entry applied once, in order",
                () -> n.id + " took over another state than its entries make at " + entry.id());
    }

    void onLeaderEnded(SimNode n) {
        storedTimers.onLeaderEnded(n);
        wanted.remove(n);
    }

    void onProcessEnded(SimNode n) {
        offered.remove(n);
    }

    /** The numbers of accepted commands, rejected commands and adopted speculative states. */
    long[] counts() {
        return new long[] {made, refused, takenOver};
    }
}
