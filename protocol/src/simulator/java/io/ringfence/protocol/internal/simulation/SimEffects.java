package io.ringfence.protocol.internal.simulation;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.effects.Acknowledgement;
import io.ringfence.protocol.internal.effects.EncodedDecision;
import io.ringfence.protocol.internal.effects.EntryEffects;
import io.ringfence.protocol.internal.effects.EventId;
import io.ringfence.protocol.internal.effects.OutboxEvent;
import io.ringfence.protocol.internal.effects.OutboxQueue;
import io.ringfence.protocol.internal.effects.PendingEffects;
import io.ringfence.protocol.internal.effects.ScheduledTimer;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.message.Local;
import io.ringfence.protocol.internal.message.MachineMessage;
import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.session.DecidingState;
import io.ringfence.protocol.internal.session.EffectsLimits;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;

/** The timers and the outboxes of a simulation run: a plain model of them, and their consumer. */
final class SimEffects {
    static final String COMMITTED = "what is delivered is committed";
    private static final String IN_ORDER = "a timer fires once, in order, and never early";
    private static final String OVERDUE = "no decision sees an overdue timer";
    private static final String DELIVERED = "first deliveries are in order, and nothing is dropped";
    static final String ONCE = "the command of an acknowledgement is decided once";
    private static final String KEYS = "an event has an origin";
    private static final String SHARE = "no outbox takes more than its share";
    private static final String OUTBOX = "out";
    private static final int OUTBOX_BYTES = 1_500;

    /** Each decision depends on its entry alone. */
    record Machine() implements SimGrowth.Decider {
        @Override
        public EncodedDecision<EntryId> decide(EntryId state, Entry command, int version) {
            EncodedDecision<EntryId> plain = SimDecisions.decide(state, command, version);
            // The session client would treat a rejection as a lost response.
            boolean inSession = ((Content.Command) command.content()).session().isPresent();
            if (plain.refusal().isPresent()) return plain;
            EntryEffects effects =
                    effects(
                            command.id(),
                            command.stampMillis(),
                            inSession ? List.of() : outboxes(command.id()));
            return new EncodedDecision<>(
                    plain.events(), plain.reply(), Optional.empty(), plain.after(), null, effects);
        }

        @Override
        public EncodedDecision<EntryId> onTimer(
                EntryId state, String key, EntryId id, long stampMillis, int version) {
            int dice = dice(id, 8);
            if (dice == 0) return EncodedDecision.refused("the timer fails", state);
            EntryEffects effects =
                    dice < 4 ? effects(id, stampMillis, outboxes(id)) : EntryEffects.NONE;
            return new EncodedDecision<>(
                    List.of(Payload.utf8(state.toString())),
                    Payload.EMPTY,
                    Optional.empty(),
                    id,
                    null,
                    effects);
        }

        @Override
        public EffectsLimits limits() {
            return EffectsLimits.ofOutbox(OUTBOX_BYTES);
        }

        private static List<String> outboxes(EntryId id) {
            if (dice(id, 3) == 0) return List.of(OUTBOX);
            return dice(id, 3) == 1 ? List.of(SimDeadLetters.OUTBOX) : List.of();
        }

        private static EntryEffects effects(EntryId id, long stampMillis, List<String> outboxes) {
            List<String> key = List.of("t" + dice(id, 7));
            long atMillis = Math.max(0, stampMillis + 100L * dice(id, 11) - 200);
            return EntryEffects.of(
                    dice(id, 5) == 0 ? key : List.of(),
                    dice(id, 5) > 2 ? List.of(new ScheduledTimer(key.get(0), atMillis)) : List.of(),
                    outboxes);
        }

        private static int dice(EntryId id, int sides) {
            return new SplittableRandom(
                            1_000 * id.index().value() + 31 * id.epoch().value() + sides)
                    .nextInt(sides);
        }
    }

    /**
     * After one committed entry: the product's state, and the model's. See {@link SimReadModel} for
     * {@code owed}.
     */
    private record Step(
            EntryId id,
            PendingEffects pending,
            SimTimerStore stored,
            NavigableMap<String, Long> timers,
            List<EventId> outbox,
            EventId owed) {}

    private static final Step START =
            new Step(
                    EntryId.ZERO,
                    PendingEffects.NONE,
                    SimTimerStore.EMPTY,
                    new TreeMap<>(),
                    List.of(),
                    EventId.ZERO);

    private final List<Step> steps = new ArrayList<>();
    private final Set<EventId> delivered = new HashSet<>();
    private final SimReadModel readModel = new SimReadModel();
    private final SimDeadLetters deadLetters = new SimDeadLetters();
    private final SimTimerOwners owners = new SimTimerOwners();
    private boolean premature;
    private boolean skipsCountAsWritten;
    private boolean deliveriesCountAsWritten = true;
    private long fired;
    private long postponed;
    private long storedDue;
    private long acknowledged;
    private long repeated;

    /** From now on the consumer reads the leader's speculative state. */
    void deliverAtOnce() {
        premature = true;
    }

    SimDeadLetters deadLetters() {
        return deadLetters;
    }

    SimTimerOwners owners() {
        return owners;
    }

    void countSkipsAsWritten() {
        skipsCountAsWritten = true;
    }

    void forgetWhatWasWritten() {
        deliveriesCountAsWritten = false;
    }

    void cutAfter(int index) {
        steps.subList(index, steps.size()).clear();
    }

    private Step step(long applied) {
        return applied == 0 ? START : steps.get((int) applied - 1);
    }

    boolean isCommitted(EntryId id) {
        return id.index().value() <= steps.size() && step(id.index().value()).id().equals(id);
    }

    PendingEffects after(long applied) {
        return step(applied).pending();
    }

    SimTimerStore storedAfter(long applied) {
        return step(applied).stored();
    }

    void commit(Entry entry) {
        Step before = step(steps.size());
        if (!(entry.content() instanceof Content.Decided c)
                || (c.effects().isEmpty()
                        && c.feed().isEmpty()
                        && before.timers().isEmpty()
                        && SimTimerStore.changes(c.events()).isEmpty())) {
            steps.add(
                    new Step(
                            entry.id(),
                            before.pending(),
                            before.stored(),
                            before.timers(),
                            before.outbox(),
                            before.owed()));
            return;
        }
        NavigableMap<String, Long> expected = timers(before, entry, c);
        Step next =
                new Step(
                        entry.id(),
                        before.pending()
                                .after(entry.id(), c.feed())
                                .after(
                                        entry.id(),
                                        entry.stampMillis(),
                                        c.events(),
                                        c.effects(),
                                        c.metadata()),
                        before.stored().after(c.events()),
                        expected,
                        outbox(before.outbox(), entry, c),
                        owed(before, c));
        checkOrigin(next, entry);
        checkShares(before.pending(), next.pending(), entry, c);
        deadLetters.commit(
                entry,
                before.pending().outbox(SimDeadLetters.OUTBOX),
                next.pending().outbox(SimDeadLetters.OUTBOX));
        NavigableMap<String, Long> timers = new TreeMap<>();
        next.pending().timers().forEach(timer -> timers.put(timer.key(), timer.atMillis()));
        next.stored().disk().forEach((key, timer) -> timers.put(key, timer.atMillis()));
        List<EventId> events =
                next.pending().outbox(OUTBOX).events().stream().map(OutboxEvent::id).toList();
        Ledger.check(
                timers.equals(next.timers()) && events.equals(next.outbox()),
                "timers and outboxes follow the log",
                () -> entry.id().toString(),
                next);
        steps.add(next);
    }

    private static Optional<Acknowledgement> acknowledged(Content.Decided c) {
        return c.effects().acknowledged().filter(a -> a.outbox().equals(OUTBOX));
    }

    /** The consumer acknowledges an event, and the operator skips an entry. */
    private static EventId owed(Step before, Content.Decided c) {
        return acknowledged(c)
                .map(Acknowledgement::upTo)
                .filter(upTo -> upTo.position() == 0)
                .map(before.owed()::max)
                .orElse(before.owed());
    }

    /**
     * An outbox may pass its limit by one event, and by the error of its first dead letter. Its own
     * handler may replace an event.
     */
    private static void checkShares(
            PendingEffects before, PendingEffects after, Entry entry, Content.Decided c) {
        for (String name : List.of(OUTBOX, SimDeadLetters.OUTBOX)) {
            OutboxQueue was = before.outbox(name);
            OutboxQueue is = after.outbox(name);
            boolean excused =
                    c.effects().outboxes().contains(name)
                            ? was.sizeBytes() < OUTBOX_BYTES || is.size() == was.size()
                            : was.deadLetters().isEmpty();
            boolean within = is.sizeBytes() <= Math.max(OUTBOX_BYTES, was.sizeBytes());
            Ledger.check(within || excused, SHARE, "at", entry, is);
        }
    }

    private static void checkOrigin(Step after, Entry entry) {
        for (OutboxEvent each : after.pending().outbox(OUTBOX).events()) {
            if (!each.id().entry().equals(entry.id())) continue;
            Ledger.check(each.origin() != 0, KEYS, entry::toString);
        }
    }

    private NavigableMap<String, Long> timers(Step previous, Entry entry, Content.Decided c) {
        NavigableMap<String, Long> before = previous.timers();
        Optional<String> moved =
                SimTimerStore.postpones(c.events())
                        ? Optional.of(SimTimerStore.changes(c.events()).get(0).timer().key())
                        : Optional.empty();
        int owner =
                c.effects()
                        .fired()
                        .or(() -> moved)
                        .map(owners::ofTimer)
                        .orElseGet(() -> owners.ofDecision(entry.id()));
        Optional<String> due =
                before.entrySet().stream()
                        .filter(timer -> owners.ofTimer(timer.getKey()) == owner)
                        .filter(timer -> timer.getValue() <= entry.stampMillis())
                        .min(
                                Map.Entry.<String, Long>comparingByValue()
                                        .thenComparing(Map.Entry.comparingByKey()))
                        .map(Map.Entry::getKey);
        NavigableMap<String, Long> after = new TreeMap<>(before);
        if (c.effects().fired().isPresent()) {
            Ledger.check(c.effects().fired().equals(due), IN_ORDER, "at", entry, before);
            after.remove(due.get());
            fired++;
        } else if (moved.isPresent()) {
            Ledger.check(due.equals(moved), IN_ORDER, "at", entry, before);
        } else if (!c.events().isEmpty() || c.refusal().isPresent()) {
            // A frozen partition holds its timers, and still decides on messages (ADR 0076).
            boolean frozen = previous.pending().isFrozen();
            Ledger.check(due.isEmpty() || frozen, OVERDUE, "at", entry, before);
        }
        c.effects().cancelled().forEach(after::remove);
        List<ScheduledTimer> scheduled = new ArrayList<>(c.effects().scheduled());
        for (SimTimerStore.Change change : SimTimerStore.changes(c.events())) {
            if (change.kind() == SimTimerStore.Kind.STORED) scheduled.add(change.timer());
            else after.remove(change.timer().key());
            if (change.kind() == SimTimerStore.Kind.DUE) storedDue++;
        }
        for (ScheduledTimer timer : scheduled) {
            after.put(timer.key(), timer.atMillis());
            if (timer.failures() > 0) postponed++;
        }
        return after;
    }

    private List<EventId> outbox(List<EventId> before, Entry entry, Content.Decided c) {
        List<EventId> after = new ArrayList<>(before);
        if (acknowledged(c).isPresent()) {
            EventId upTo = acknowledged(c).get().upTo();
            Ledger.check(before.contains(upTo) || c.events().isEmpty(), ONCE, "at", entry);
            while (!after.isEmpty() && !after.get(0).isAfter(upTo)) {
                Ledger.check(delivered.contains(after.remove(0)), DELIVERED, "at", entry);
            }
            if (after.size() < before.size()) acknowledged++;
            else repeated++;
        }
        if (c.effects().outboxes().contains(OUTBOX)) after.add(new EventId(entry.id(), 0));
        return after;
    }

    /** The messages of a leader's tick. Sometimes also delivers an event, and acknowledges it. */
    List<Message> after(Local.Tick tick, SimNode n, Ledger ledger) {
        if (!n.serves() || n.lost || n.applied > steps.size()) return List.of(tick);
        if (Math.floorMod(tick.chance(), 4) == 1) {
            OutboxQueue seen = after(n.applied).outbox(SimDeadLetters.OUTBOX);
            return deadLetters
                    .act(seen, step(n.applied).id(), tick.chance() >> 2, ledger)
                    .map(sent -> List.of(tick, sent))
                    .orElse(List.of(tick));
        }
        if (Math.floorMod(tick.chance(), 4) != 0) return List.of(tick);
        PendingEffects read =
                premature
                        ? ((DecidingState<?>)
                                        n.leader.replication().orElseThrow().ahead().orElseThrow())
                                .effects()
                        : after(n.applied);
        Optional<EventId> next = read.outbox(OUTBOX).oldest().map(OutboxEvent::id);
        if (next.isEmpty()) return List.of(tick);
        EventId event = next.get();
        long index = event.entry().index().value();
        Ledger.check(isCommitted(event.entry()), COMMITTED, event::toString);
        for (EventId earlier : step(index).outbox()) {
            Ledger.check(
                    earlier.equals(event) || delivered.contains(earlier),
                    DELIVERED,
                    () -> event + " overtakes " + earlier);
        }
        delivered.add(event);
        int fault = Math.floorMod(tick.chance() >> 2, 8);
        if (fault == 0) {
            EventId upTo = EventId.endOf(event.entry());
            Acknowledgement skip = new Acknowledgement(OUTBOX, upTo, skipsCountAsWritten);
            return List.of(
                    tick,
                    new MachineMessage.Acknowledge(ledger.onInvoked(), skip, Optional.empty()));
        }
        if (fault == 1) readModel.loseLatestRow();
        readModel.write(event, read.written(OUTBOX), step(n.applied).owed());
        Optional<Payload> command =
                Optional.of(Payload.utf8("a" + tick.chance())).filter(any -> index % 2 == 0);
        return List.of(
                tick,
                new MachineMessage.Acknowledge(
                        ledger.onInvoked(),
                        new Acknowledgement(OUTBOX, event, deliveriesCountAsWritten),
                        command));
    }

    /**
     * The numbers of fired, postponed and due stored timers, of first and repeated
     * acknowledgements, and of gaps.
     */
    long[] counts() {
        return new long[] {fired, postponed, storedDue, acknowledged, repeated, readModel.gaps()};
    }
}
