package io.ringfence.protocol.internal.leader;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.internal.effects.Acknowledgement;
import io.ringfence.protocol.internal.effects.Acknowledgement.Kind;
import io.ringfence.protocol.internal.effects.EntryEffects;
import io.ringfence.protocol.internal.effects.Envelope;
import io.ringfence.protocol.internal.effects.EventId;
import io.ringfence.protocol.internal.effects.Freeze;
import io.ringfence.protocol.internal.effects.Metadata;
import io.ringfence.protocol.internal.effects.ScheduledTimer;
import io.ringfence.protocol.internal.leader.DeferredRequests.Request;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.log.Log;
import io.ringfence.protocol.internal.log.SpeculativeState;
import io.ringfence.protocol.internal.message.Local.Propose;
import io.ringfence.protocol.internal.message.MachineMessage.Acknowledge;
import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.replica.SafetyRules;
import io.ringfence.protocol.internal.session.DecidingState;
import io.ringfence.protocol.internal.session.DecidingState.Acknowledged;
import io.ringfence.protocol.internal.session.FeedRules;
import io.ringfence.protocol.internal.session.MessageOrder;
import io.ringfence.protocol.internal.values.LeaderPhase;
import io.ringfence.protocol.internal.values.LeaderSettings;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;

/** Decides on commands, due timers and outbox acknowledgements (ADR 0056). */
final class LeaderCommands {
    /** Limits the timers and deferred requests per step, so that the leader stays responsive. */
    private static final int STEP_ENTRIES_MAX = 256;

    /** A backlog keeps this much uncommitted at most, because a command queues behind it. */
    private static final int BACKLOG_ENTRIES_MAX = 1_024;

    private static final long BACKLOG_BYTES_MAX = 1 << 20;

    /** A request with more due timers of its own lets the requests of other keys pass. */
    private static final int OWN_TIMERS_MAX = 4;

    private final SafetyRules rules;
    private final LeaderAdmission admission;

    private final LeaderGrowth growth;

    LeaderCommands(SafetyRules rules, LeaderAdmission admission) {
        this.rules = rules;
        this.growth = new LeaderGrowth(rules);
        this.admission = admission;
    }

    void onPropose(LeaderStep step, Propose m) {
        int bytes = m.payload().size();
        int bytesMax = step.settings().commandBytesMax();
        // Such a command counts as one of the largest size, for which every buffer has room.
        submit(step, m.request(), m, bytes > bytesMax && takesLarge(step, m) ? bytesMax : bytes);
    }

    /** A leader that does not serve cannot tell, so its rejection must not be final. */
    private static boolean takesLarge(LeaderStep step, Propose m) {
        return step.state().phase() != LeaderPhase.SERVING
                || deciding(step.replication())
                        .filter(state -> state.machine().takesLarge(m.payload()))
                        .isPresent();
    }

    void onAcknowledge(LeaderStep step, Acknowledge m) {
        if (m.command().isPresent()) {
            submit(step, m.request(), m, m.command().get().size());
        } else if (admission.admits(step, m.request(), sizeOf(step, m))) {
            acknowledge(step, m, now(step));
        }
    }

    /** A single event has been in an entry before, and can always be taken. */
    private static int sizeOf(LeaderStep step, Acknowledge m) {
        Acknowledgement.Detail detail = m.acknowledgement().detail();
        return detail.events().size() == 1 && detail.entities().isEmpty()
                ? Math.min(detail.sizeBytes(), step.settings().commandBytesMax())
                : detail.sizeBytes();
    }

    void onHold(LeaderStep step) {
        if (step.state().phase() != LeaderPhase.SERVING) return;
        Replication r = step.replication();
        // A backlog fills the appends anyway, and leaves no pause in which a turn could start.
        if (!rules.mayHold(!r.deferred().isEmpty()) || hasBacklog(r, now(step))) return;
        step.become(r.with(r.deferred().heldUntil(step.now() + DeferredRequests.HELD_MILLIS_MAX)));
    }

    void onRelease(LeaderStep step) {
        step.state().replication().ifPresent(r -> step.become(r.with(r.deferred().released())));
    }

    /** See {@link LeaderRules#holdsRequests}. */
    static boolean holdsRequests(LeaderState s) {
        DeferredRequests deferred =
                s.replication().map(Replication::deferred).orElse(DeferredRequests.NONE);
        return !deferred.isEmpty() && deferred.isHeld(s.clock().nowMillis());
    }

    private void submit(LeaderStep step, long request, Message message, int bytes) {
        if (!admission.admits(step, request, bytes)) return;
        DeferredRequests deferred = step.replication().deferred();
        long now = now(step);
        if (deferred.isEmpty()
                && !deferred.isHeld(step.now())
                && !awaitsTimers(step.replication(), now)
                && isLoaded(step.replication(), message)) {
            decide(step, message, now);
        } else if (deferred.all().size() >= step.settings().pendingEntriesMax()
                || deferred.bytes() + bytes > step.settings().pendingBytesMax()) {
            Rejection full = new Rejection.Overloaded(step.settings().heartbeatMillis());
            step.act(new LeaderAction.Reject(request, full));
        } else {
            Request waiting = new Request(request, message, bytes, now);
            step.become(step.replication().with(deferred.plus(waiting)));
        }
    }

    private boolean awaitsTimers(Replication r, long nowMillis) {
        return nextTimerMillis(r) <= nowMillis
                && rules.defersCommands(deciding(r).orElseThrow().isAtHorizon());
    }

    /** Runs at the end of each step. Timers fire after a tick, and while requests are deferred. */
    void proceed(LeaderStep step, boolean ticked) {
        if (step.state().phase() != LeaderPhase.SERVING) return;
        if (!ticked && !isReady(step.replication().deferred(), step.now())) return;
        if (admission.isLeaving(step)) {
            step.rejectDeferred(LeaderAdmission.leaving(step));
            return;
        }
        for (int i = 0; i < STEP_ENTRIES_MAX && hasRoom(step.state()); i++) {
            if (!appendNext(step)) break;
        }
        if (step.replication().deferred().isEmpty()) return;
        LeaderLogLimit.rejection(step, 0).ifPresent(step::rejectDeferred);
    }

    private static boolean isReady(DeferredRequests deferred, long nowMillis) {
        return !deferred.isEmpty() && !deferred.isHeld(nowMillis);
    }

    /** Returns false if nothing is due. */
    private boolean appendNext(LeaderStep step) {
        Replication r = step.replication();
        DeferredRequests deferred = r.deferred();
        long stamp = now(step);
        boolean ready = isReady(deferred, step.now());
        if (ready) {
            deferred = deferred.inRound(stamp);
            stamp = Math.max(r.log().stampMillis(), deferred.roundMillis());
            step.become(r.with(deferred));
        }
        if (hasBacklog(r, stamp) && rules.passesOtherTimers()) return alternate(step, stamp, ready);
        if (nextTimerMillis(r) <= stamp) return fireNext(step, stamp);
        if (!ready || !isLoaded(r, deferred.first().message())) return false;
        decideFirst(step, stamp);
        return true;
    }

    /** Whether timers may be due that only the requests of their own keys wait for (ADR 0085). */
    private static boolean hasBacklog(Replication r, long stamp) {
        return nextTimerMillis(r) <= stamp && deciding(r).orElseThrow().hasTimersByKey();
    }

    /** Serves a request and fires a timer, so that neither side starves or waits for the other. */
    private boolean alternate(LeaderStep step, long stamp, boolean ready) {
        boolean served = ready && serveFirst(step, stamp);
        boolean hasRoom =
                served ? LeaderLogLimit.rejection(step, 0).isEmpty() : hasSpareRoom(step.state());
        boolean due = nextTimerMillis(step.replication()) <= stamp;
        return (due && hasRoom && fireNext(step, stamp)) || served;
    }

    /** Decides on the first request, or fires a timer of its key. False if it has to wait. */
    private boolean serveFirst(LeaderStep step, long stamp) {
        DecidingState<?> state = deciding(step.replication()).orElseThrow();
        Request first = step.replication().deferred().first();
        if (!state.isLoaded(first.command())) return false;
        List<ScheduledTimer> own = rules.firesBefore(state.dueTimersOf(first.command(), stamp));
        if (own.isEmpty()) {
            decideFirst(step, stamp);
            return true;
        }
        if (awaitsCommit(own, step.state())) return false;
        fire(step, own.get(0), stamp);
        // Only timers that were due on arrival count, or repeating ones would starve the request.
        if (own.size() > OWN_TIMERS_MAX
                && own.get(OWN_TIMERS_MAX).atMillis() <= first.arrivalMillis()) {
            Replication r = step.replication();
            step.become(r.with(r.deferred().yielding(inOrderWith(first, state))));
        }
        return true;
    }

    /** Many timers of one key are a backlog too, although a request waits for them. */
    private static boolean awaitsCommit(List<ScheduledTimer> own, LeaderState s) {
        return own.size() > OWN_TIMERS_MAX && isQueueLong(s);
    }

    private static Predicate<Request> inOrderWith(Request first, DecidingState<?> state) {
        if (!first.isOfClient()) return each -> !each.isOfClient();
        Optional<String> key = state.keyOf(first.command());
        return each -> each.isOfClient() && state.keyOf(each.command()).equals(key);
    }

    private void decideFirst(LeaderStep step, long stamp) {
        DeferredRequests deferred = step.replication().deferred();
        step.become(step.replication().with(deferred.withoutFirst()));
        decide(step, deferred.first().message(), stamp);
    }

    /** See {@link LeaderRules#awaitsRead}. */
    static boolean awaitsRead(LeaderState s) {
        return s.phase() == LeaderPhase.SERVING && awaits(s, false);
    }

    /** Whether nothing can proceed until a read ends, or else until there is spare room. */
    private static boolean awaits(LeaderState s, boolean orRoom) {
        Replication r = s.replication().orElseThrow();
        long stamp = LeaderClock.timeMillis(s);
        boolean ready = isReady(r.deferred(), s.clock().nowMillis());
        if (ready) {
            stamp = Math.max(r.log().stampMillis(), r.deferred().inRound(stamp).roundMillis());
        }
        if (nextTimerMillis(r) > stamp) {
            return ready && !isLoaded(r, r.deferred().first().message());
        }
        boolean timerWaits = !deciding(r).orElseThrow().isNextTimerLoaded();
        if (!hasBacklog(r, stamp)) return timerWaits;
        if (ready && isLoaded(r, r.deferred().first().message())) {
            Payload first = r.deferred().first().command();
            return orRoom && awaitsCommit(deciding(r).orElseThrow().dueTimersOf(first, stamp), s);
        }
        return timerWaits || (orRoom && !hasSpareRoom(s));
    }

    private static boolean isLoaded(Replication r, Message request) {
        return !(r.ahead().orElse(null) instanceof DecidingState<?> state)
                || state.isLoaded(DeferredRequests.commandOf(request));
    }

    /** Fires the next timer, or moves the horizon. Returns false if that needs a read first. */
    private boolean fireNext(LeaderStep step, long stamp) {
        Replication r = step.replication();
        DecidingState<?> state = deciding(r).orElseThrow();
        if (state.isAtHorizon()) {
            Optional<Replication> read = state.beyondHorizon().map(r::with);
            read.ifPresent(step::become);
            return read.isPresent();
        }
        if (!state.isNextTimerLoaded()) return false;
        fire(step, rules.firesNext(state.nextTimer(), state.effects(), stamp), stamp);
        return true;
    }

    private void fire(LeaderStep step, ScheduledTimer timer, long stamp) {
        DecidingState<?> state = deciding(step.replication()).orElseThrow();
        int version = step.replication().log().version();
        append(step, state.fire(timer, nextId(step), stamp, version, g -> growth.refusal(step, g)));
    }

    private void decide(LeaderStep step, Message message, long stamp) {
        if (message instanceof Propose m) propose(step, m, stamp);
        else acknowledge(step, (Acknowledge) message, stamp);
    }

    private void propose(LeaderStep step, Propose m, long stamp) {
        Replication r = step.replication();
        Optional<String> early = whyEarly(r.log(), m.metadata());
        if (early.isPresent()) {
            step.act(new LeaderAction.Reject(m.request(), overloaded(step, early.get())));
            return;
        }
        Entry command =
                Entry.of(
                        nextId(step),
                        stamp,
                        new Content.Command(m.payload(), m.session(), m.metadata()));
        SpeculativeState.Prepared prepared =
                r.ahead().orElseThrow().decide(command, r.log().version());
        Optional<Rejection> full = prepared.rejection();
        if (full.isEmpty()) full = frozen(step, prepared);
        if (full.isEmpty()) full = growth.rejection(step, m, prepared);
        if (full.isEmpty()) full = backPressure(step, prepared);
        if (full.isPresent()) {
            step.act(new LeaderAction.Reject(m.request(), full.get()));
            return;
        }
        append(step, prepared);
        step.act(new LeaderAction.Accept(m.request(), command.id()));
    }

    /** Why a message has to wait for an upgrade of this partition. */
    private static Optional<String> whyEarly(Log log, Metadata metadata) {
        Envelope message = Envelope.of(metadata).orElse(null);
        if (message == null || log.version() >= message.version()) return Optional.empty();
        return Optional.of(
                "the sender uses state machine version "
                        + message.version()
                        + ", and the receiver still uses version "
                        + log.version()
                        + ", until it learns of the activation");
    }

    /** A retry changes nothing, so it still gets its first outcome. */
    private Optional<Rejection> frozen(LeaderStep step, SpeculativeState.Prepared prepared) {
        boolean rejected =
                prepared.after() instanceof DecidingState<?> after
                        && after.effects().isFrozen()
                        && prepared.entry().content() instanceof Content.Decided c
                        && !(c.events().isEmpty() && c.effects().isEmpty())
                        && rules.heedsFreeze(c.effects().acknowledged().isPresent());
        return rejected ? Optional.of(overloaded(step, Freeze.REASON)) : Optional.empty();
    }

    private Optional<Rejection> backPressure(LeaderStep step, SpeculativeState.Prepared prepared) {
        if (!hasEffects(prepared.entry())) return Optional.empty();
        EntryEffects effects = ((Content.Decided) prepared.entry().content()).effects();
        boolean waits = rules.waitsForReceivers(effects.acknowledged().isPresent());
        return deciding(step.replication())
                .orElseThrow()
                .messageRefusal(effects, waits)
                .map(why -> overloaded(step, why));
    }

    private static Rejection overloaded(LeaderStep step, String why) {
        return new Rejection.Overloaded(step.settings().heartbeatMillis(), why, false);
    }

    private static boolean hasEffects(Entry entry) {
        return entry.content() instanceof Content.Decided c && !c.effects().isEmpty();
    }

    private void acknowledge(LeaderStep step, Acknowledge request, long stamp) {
        Replication r = step.replication();
        Optional<String> invalid = whyInvalid(r, request.acknowledgement());
        if (invalid.isPresent()) {
            reject(step, request, new Rejection.BadRequest(invalid.get()));
            return;
        }
        DecidingState<?> state = deciding(r).orElseThrow();
        Acknowledge m = afterRewinds(new FeedRules<>(state), request);
        Acknowledgement stored = m.acknowledgement();
        Optional<Rejection> early = m.command().flatMap(any -> outOfOrder(step, state, m));
        if (early.isPresent()) {
            reject(step, m, early.get());
            return;
        }
        if (rules.shortensErrors()) {
            stored = state.machine().limits().fitted(state.effects(), stored);
        }
        Acknowledged result =
                state.acknowledge(nextId(step), stamp, stored, m.command(), r.log().version());
        if (result instanceof Acknowledged.Accepted accepted) {
            accept(step, m, accepted.prepared());
        } else {
            reject(step, m, ((Acknowledged.Rejected) result).why());
        }
    }

    /** What the rewinds of its consumer leave of the request. */
    private Acknowledge afterRewinds(FeedRules<?> feed, Acknowledge m) {
        Acknowledgement a = m.acknowledgement();
        if (rules.ignoresAcknowledgement(feed.isStale(a))) {
            return new Acknowledge(m.request(), FeedRules.nothing(a.outbox()), Optional.empty());
        }
        return m.command().isPresent() && rules.dropsCommand(feed.isRepeated(a))
                ? new Acknowledge(m.request(), a, Optional.empty())
                : m;
    }

    /** A parked message fails, so that it is a dead letter again after an operator's retry. */
    private Optional<Rejection> outOfOrder(LeaderStep step, DecidingState<?> state, Acknowledge m) {
        MessageOrder order = MessageOrder.of(state.effects());
        EventId id = m.acknowledgement().upTo();
        Optional<Rejection> why =
                switch (m.acknowledgement().outbox()) {
                    case Envelope.HELD ->
                            order.whyStillHeld(id).map(text -> overloaded(step, text));
                    case Envelope.PARKED -> order.whyStillParked(id).map(Rejection.Failed::new);
                    default -> Optional.empty();
                };
        return rules.keepsHeld(why.isPresent()) ? why : Optional.empty();
    }

    private static Optional<String> whyInvalid(Replication r, Acknowledgement a) {
        if (deciding(r).isEmpty()) {
            return Optional.of("this group has no outboxes");
        }
        Optional<String> ofFeed = new FeedRules<>(deciding(r).get()).whyInvalid(a);
        if (ofFeed.isPresent()) return ofFeed;
        boolean ofLetter = a.kind() == Kind.RETRY || a.kind() == Kind.DROP;
        if (ofLetter
                && deciding(r).get().effects().outbox(a.outbox()).deadLetter(a.upTo()).isEmpty()) {
            return Optional.of("the outbox " + a.outbox() + " has no dead letter " + a.upTo());
        }
        EntryId upTo = a.upTo().entry();
        boolean ofConsumer = deciding(r).get().effects().feed().consumer(a.outbox()).isPresent();
        if (upTo.compareTo(r.log().lastId()) <= 0
                && !(ofConsumer && isBeyondItsEpoch(r.log(), upTo))) {
            return Optional.empty();
        }
        return Optional.of(
                "the entry " + upTo + " does not exist: the log ends at " + r.log().lastId());
    }

    /** The feed is read from a position's index on, so such a position would hide later records. */
    private static boolean isBeyondItsEpoch(Log log, EntryId id) {
        return id.index().isAfter(log.lastId().index())
                || log.idAt(id.index()).filter(at -> at.epoch().isAfter(id.epoch())).isPresent();
    }

    /** Without room for the handler's command, the event stays in its outbox. */
    private void accept(LeaderStep step, Acknowledge m, SpeculativeState.Prepared prepared) {
        Optional<Rejection> full =
                m.command()
                        .flatMap(c -> growth.refusal(step, c, prepared))
                        .<Rejection>map(Rejection.Overloaded::ofFull)
                        .or(() -> backPressure(step, prepared));
        if (full.isPresent()) {
            reject(step, m, full.get());
            return;
        }
        append(step, prepared);
        step.act(new LeaderAction.Accept(m.request(), prepared.entry().id()));
    }

    private static void reject(LeaderStep step, Acknowledge m, Rejection why) {
        step.act(new LeaderAction.Reject(m.request(), why));
    }

    private static void append(LeaderStep step, SpeculativeState.Prepared prepared) {
        step.become(step.replication().append(prepared, step.now()));
        step.appended();
    }

    /** See {@link LeaderRules#wakeAtMillis}. */
    static OptionalLong wakeAtMillis(LeaderState s) {
        if (s.phase() != LeaderPhase.SERVING) return OptionalLong.empty();
        Replication r = s.replication().orElseThrow();
        long next = r.deferred().isEmpty() ? nextTimerMillis(r) : 0;
        if (holdsRequests(s)) {
            long leftMillis = r.deferred().heldUntilMillis() - s.clock().nowMillis();
            next = Math.min(nextTimerMillis(r), LeaderClock.timeMillis(s) + leftMillis);
        }
        boolean member = r.membership().members().voter(s.seat().localReplica()).isPresent();
        return next == Long.MAX_VALUE || !member || !hasRoom(s) || awaits(s, true)
                ? OptionalLong.empty()
                : OptionalLong.of(next);
    }

    /**
     * Half of the room for uncommitted entries stays free, so that requests are still admitted.
     * Entries that the local replica lacks count too: it shares the leader's threads, and would not
     * get to run while the other replicas keep the leader busy.
     */
    private static boolean hasRoom(LeaderState s) {
        Replication r = s.replication().orElseThrow();
        LeaderSettings settings = s.seat().settings();
        if (LeaderLogLimit.rejection(new LeaderStep(s), 0).isPresent()) return false;
        long pending = pendingEntries(s);
        return pending == 0
                || (pending < settings.pendingEntriesMax() / 2
                        && r.pendingBytes() < settings.pendingBytesMax() / 2);
    }

    /** Whether a backlog may go on without delaying the next command. */
    private static boolean hasSpareRoom(LeaderState s) {
        return !isQueueLong(s) && LeaderLogLimit.hasSpareRoom(new LeaderStep(s));
    }

    private static boolean isQueueLong(LeaderState s) {
        return pendingEntries(s) >= BACKLOG_ENTRIES_MAX
                || s.replication().orElseThrow().pendingBytes() >= BACKLOG_BYTES_MAX;
    }

    private static long pendingEntries(LeaderState s) {
        Replication r = s.replication().orElseThrow();
        Index local = r.progress().get(s.seat().localReplica()).match();
        return r.log().lastId().index().minus(r.commitIndex().min(local));
    }

    private static long nextTimerMillis(Replication r) {
        return r.ahead().orElse(null) instanceof DecidingState<?> state
                ? state.nextTimerMillis()
                : Long.MAX_VALUE;
    }

    /** Empty unless the state machine is event-sourced, and has handed over its state. */
    static Optional<DecidingState<?>> deciding(Replication r) {
        return r.ahead().orElse(null) instanceof DecidingState<?> state
                ? Optional.of(state)
                : Optional.empty();
    }

    private static EntryId nextId(LeaderStep step) {
        return new EntryId(step.state().term(), step.replication().log().lastId().index().next());
    }

    private static long now(LeaderStep step) {
        return LeaderClock.timeMillis(step.state());
    }
}
