package io.ringfence.protocol.internal.session;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.InSession;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.internal.effects.Acknowledgement;
import io.ringfence.protocol.internal.effects.DeadLetter;
import io.ringfence.protocol.internal.effects.EncodedDecision;
import io.ringfence.protocol.internal.effects.EntryEffects;
import io.ringfence.protocol.internal.effects.Envelope;
import io.ringfence.protocol.internal.effects.Metadata;
import io.ringfence.protocol.internal.effects.OutboxEvent;
import io.ringfence.protocol.internal.effects.PendingEffects;
import io.ringfence.protocol.internal.effects.ScheduledTimer;
import io.ringfence.protocol.internal.format.Feature;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.log.Growth;
import io.ringfence.protocol.internal.log.SpeculativeState;
import io.ringfence.protocol.internal.types.TypeReaders;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The leader's speculative state for an event-sourced state machine. The sessions are speculative
 * too, so a command that is retried before its first entry is committed is decided only once.
 *
 * @param format the active data format
 * @param effects the timers and the outboxes
 * @param stepsMillis the sum of all clock steps so far
 */
public record DecidingState<S>(
        Decider<S> machine,
        S state,
        Sessions sessions,
        int format,
        PendingEffects effects,
        long stepsMillis)
        implements SpeculativeState {
    /** Entries do not record the keys of parked messages, so each leader reads them once. */
    public DecidingState {
        effects = effects.withParkedKeys(m -> machine.keyOf(m).map(Envelope::heldKey));
    }

    /** An acknowledgement is either an entry or a rejection. */
    public sealed interface Acknowledged {
        record Accepted(Prepared prepared) implements Acknowledged {}

        /** The command was rejected, so the event stays in its outbox. */
        record Rejected(Rejection why) implements Acknowledged {}
    }

    @Override
    public Prepared decide(Entry command, int version) {
        return refreshed().decideCommand(command, version);
    }

    /** This state, with a decider that knows what the next entry has to log for the feed. */
    @SuppressWarnings("ReferenceEquality") // a change gives another instance
    DecidingState<S> refreshed() {
        if (!Feature.FEED.isActive(format)) return this;
        Decider<S> feeding = machine.feeding(effects.feed());
        return feeding == machine ? this : with(feeding, state);
    }

    private Prepared decideCommand(Entry command, int version) {
        Optional<Envelope> envelope = Envelope.of(command.metadata());
        if (envelope.isPresent()) {
            return new Inbox<>(this, version).receive(command, envelope.get());
        }
        InSession session = ((Content.Command) command.content()).session().orElse(null);
        Sessions admitted = sessions;
        if (session != null) {
            Sessions.Verdict verdict = sessions.admit(session, steadyMillis(command));
            admitted = verdict.after();
            if (!(verdict instanceof Sessions.Verdict.Execute)) {
                return repeated(command, session, admitted);
            }
        }
        EncodedDecision<S> decision = readable(machine.decide(state, command, version));
        return decided(command, decision, admitted, Optional.ofNullable(session));
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // a change gives another instance
    public SpeculativeState readBy(TypeReaders readers) {
        Decider<S> limited = machine.readBy(readers);
        return limited == machine ? this : with(limited, state);
    }

    EncodedDecision<S> readable(EncodedDecision<S> decision) {
        Optional<String> why = machine.unreadable(decision);
        return why.isEmpty() ? decision : EncodedDecision.awaitingUpgrade(why.get(), state);
    }

    /**
     * Why a decision with those effects cannot send its messages yet.
     *
     * @param waits whether the decision waits for its receivers
     */
    public Optional<String> messageRefusal(EntryEffects decided, boolean waits) {
        if (decided.sent().isEmpty()) return Optional.empty();
        return waits ? machine.limits().messageRefusal(effects, decided.sent()) : Optional.empty();
    }

    @Override
    @SuppressWarnings("unchecked") // this state made the decision
    public Growth growth(Payload command, Prepared decided) {
        Content.Decided content = (Content.Decided) decided.entry().content();
        // A retry, a rejection by the state machine, or a reply alone.
        if (content.events().isEmpty()
                && content.effects().scheduled().isEmpty()
                && content.effects().sent().isEmpty()) {
            return Growth.NONE;
        }
        Growth declared = machine.declaredGrowth(command);
        if (declared != Growth.UNKNOWN) return declared;
        Growth growth = growth(((DecidingState<S>) decided.after()).state(), content.effects());
        return growth == Growth.NONE && !content.feed().appended().isEmpty()
                ? Growth.GROWS
                : growth;
    }

    /**
     * Timers, events and messages do not count against a command that deletes data. Any other
     * command that sends stops at the full mark, so that the rest of the heap lets messages drain.
     */
    Growth growth(S after, EntryEffects decided) {
        Growth growth = machine.growth(state, after);
        if (growth != Growth.SHRINKS && !decided.sent().isEmpty()) return Growth.GROWS;
        if (growth != Growth.NONE) return growth;
        int timers = effects.after(EntryId.ZERO, 0, List.of(), decided).timers().size();
        boolean adds = timers > effects.timers().size() || !decided.outboxes().isEmpty();
        return adds ? Growth.GROWS : Growth.NONE;
    }

    public boolean isLoaded(Payload command) {
        return machine.isLoaded(state, command);
    }

    /**
     * No timer is due before this time; {@link Long#MAX_VALUE} without timers, and while they are
     * frozen.
     */
    public long nextTimerMillis() {
        return new Timers<>(this).nextMillis();
    }

    /** The earliest timer in the heap or on disk, unless this state {@link #isAtHorizon}. */
    public ScheduledTimer nextTimer() {
        return new Timers<>(this).next();
    }

    public Optional<String> keyOf(Payload command) {
        return machine.keyOfWaiting(command);
    }

    public boolean hasTimersByKey() {
        return Feature.TIMERS_BY_KEY.isActive(format) && machine.hasTimersByKey();
    }

    /** The timers of a loaded command's key that are due by then, in their order. */
    public List<ScheduledTimer> dueTimersOf(Payload command, long stampMillis) {
        return machine.timersOf(state, command, effects).stream()
                .filter(timer -> timer.atMillis() <= stampMillis)
                .sorted()
                .toList();
    }

    /** Whether stored timers have to be read before it is known which timer is the next. */
    public boolean isAtHorizon() {
        return new Timers<>(this).isAtHorizon();
    }

    /** Whether {@link #fire} needs no disk, or {@link #beyondHorizon} at the horizon. */
    public boolean isNextTimerLoaded() {
        return isAtHorizon() ? beyondHorizon().isPresent() : machine.isLoaded(state, nextTimer());
    }

    /** This state with further stored timers, once they were read. It needs no entry. */
    public Optional<DecidingState<S>> beyondHorizon() {
        return machine.withMoreTimers(state).map(more -> with(machine, more));
    }

    private Prepared repeated(Entry command, InSession session, Sessions admitted) {
        // Every replica gets the original outcome, or the rejection, from its own sessions.
        Content none =
                new Content.Decided(
                        List.of(), Payload.EMPTY, Optional.empty(), Optional.of(session));
        return new Prepared(with(command, none), with(state, admitted));
    }

    private Prepared decided(
            Entry command,
            EncodedDecision<S> made,
            Sessions admitted,
            Optional<InSession> session) {
        if (made.awaitsUpgrade()) return new Prepared(command, this, rejection(made));
        Metadata metadata = command.metadata();
        Optional<Rejection> noRoom = outboxRejection(made, metadata, "", 0);
        EncodedDecision<S> decision = made;
        if (noRoom.isPresent()) {
            if (noRoom.get() instanceof Rejection.Overloaded) {
                return new Prepared(command, this, noRoom);
            }
            decision =
                    EncodedDecision.refused(noRoom.get().reason(), state)
                            .withCommandType(made.commandType());
        }
        Content.Decided content = content(decision, session, decision.effects(), metadata);
        Remembered what = Remembered.of(command.id(), content);
        Sessions after = session.isPresent() ? admitted.remember(session.get(), what) : admitted;
        return appended(command.id(), command.stampMillis(), content, decision, after);
    }

    /** The entry of a decision on a command, as the active data format records it. */
    Content.Decided content(
            EncodedDecision<S> made, Optional<InSession> session, EntryEffects all, Metadata with) {
        return new Content.Decided(
                made.events(),
                made.reply(),
                made.refusal(),
                session,
                recorded(all),
                with,
                made.commandType());
    }

    EntryEffects recorded(EntryEffects decided) {
        return effects.effective(decided).in(format, machine.origin());
    }

    Prepared appended(
            EntryId id,
            long stampMillis,
            Content.Decided made,
            EncodedDecision<S> decision,
            Sessions after) {
        Content.Decided content = new FeedRules<>(this).fed(id, made, decision.decoded());
        Entry entry = Entry.of(id, stampMillis, content);
        int changeBytes = machine.changeBytes(state, decision.after());
        if (Feature.CHANGE_BYTES.isActive(format) && changeBytes > entry.sizeBytes()) {
            entry = Entry.of(id, stampMillis, content.withChangeBytes(changeBytes));
        }
        entry.attachDecoded(decision.decoded());
        PendingEffects pending =
                effects.after(id, content.feed())
                        .after(
                                id,
                                stampMillis,
                                published(content.events(), content.effects()),
                                content.effects(),
                                content.metadata());
        return new Prepared(
                entry,
                new DecidingState<>(
                        machine, decision.after(), after, format, pending, stepsMillis));
    }

    private List<Payload> published(List<Payload> events, EntryEffects decided) {
        return decided.outboxes().isEmpty()
                ? List.of()
                : decided.published(events, machine::published);
    }

    /** Empty unless the decision is a refusal. */
    static Optional<Rejection> rejection(EncodedDecision<?> decision) {
        return decision.refusal()
                .map(
                        why ->
                                decision.awaitsUpgrade()
                                        ? Rejection.Overloaded.ofUpgrade(why)
                                        : new Rejection.Failed(why));
    }

    /**
     * Why an outbox has no room for the events of the decision.
     *
     * @param drained the outbox from which the same entry removes {@code freedBytes}. A parked
     *     message is accepted work, and has no limit
     */
    Optional<Rejection> outboxRejection(
            EncodedDecision<S> decision, Metadata metadata, String drained, long freedBytes) {
        List<String> outboxes = decision.effects().outboxes();
        if (outboxes.isEmpty() || Envelope.holdsCommands(drained)) return Optional.empty();
        if (machine.demand().isActive()) return new FeedRules<>(this).outboxRejection(outboxes);
        long bytes = 0;
        for (Payload event : published(decision.events(), decision.effects())) {
            bytes += OutboxEvent.sizeBytes(event, metadata);
        }
        return machine.limits().outboxRejection(effects, outboxes, bytes, drained, freedBytes);
    }

    /**
     * Why the messages of a decision might find no room for their timers. A message never waits for
     * that room, so its sender does. A decision that frees timers may send.
     */
    public Optional<String> timerRefusalOfMessages(EntryEffects decided, PendingEffects after) {
        if (decided.sent().isEmpty() || after.timers().size() < effects.timers().size()) {
            return Optional.empty();
        }
        long timerBytes = Math.max(effects.timerBytes(), machine.timerBytesOfPartitions());
        return machine.limits().timerRefusalOfMessages(timerBytes, effects);
    }

    /** Why there is no room for those timers in place of the current ones. */
    public Optional<String> timerRefusal(PendingEffects after) {
        if (after.timers().size() <= effects.timers().size()) return Optional.empty();
        return machine.limits().timerRefusal(effects);
    }

    /**
     * Fires a timer, which must be due and the next of its key, or postpones it if its decision is
     * a rejection.
     *
     * @param refusal why the group has no room for a decision with that growth
     */
    public Prepared fire(
            ScheduledTimer timer,
            EntryId id,
            long stampMillis,
            int version,
            Function<Supplier<Growth>, Optional<String>> refusal) {
        return new Timers<>(refreshed()).fire(timer, id, stampMillis, version, refusal);
    }

    /**
     * A command is decided only by the first acknowledgement of its event, and has the event's
     * metadata. A parked or held message is retried as the command of the entry that removes it.
     */
    public Acknowledged acknowledge(
            EntryId id,
            long stampMillis,
            Acknowledgement request,
            Optional<Payload> command,
            int version) {
        return refreshed().decideAcknowledgement(id, stampMillis, request, command, version);
    }

    private Acknowledged decideAcknowledgement(
            EntryId id,
            long stampMillis,
            Acknowledgement request,
            Optional<Payload> command,
            int version) {
        FeedRules<S> feed = new FeedRules<>(this);
        Acknowledgement acknowledgement = feed.logged(request);
        String outbox = acknowledgement.outbox();
        EncodedDecision<S> decision = withoutEvents(EntryEffects.NONE);
        Optional<OutboxEvent> event =
                acknowledgement.kind() == Acknowledgement.Kind.DROP && command.isPresent()
                        ? effects.outbox(outbox)
                                .deadLetter(acknowledgement.upTo())
                                .map(DeadLetter::event)
                        : feed.eventOf(request);
        Metadata metadata = Metadata.NONE;
        // The metadata of one event says nothing about an acknowledgement of several.
        if (event.isPresent()
                && !acknowledgement.kind().needsFeed()
                && (command.isPresent() || acknowledgement.kind() != Acknowledgement.Kind.UP_TO)) {
            metadata = Envelope.opened(event.get().metadata());
        }
        if (command.isPresent() && event.isPresent()) {
            Entry entry =
                    Entry.of(
                            id,
                            stampMillis,
                            new Content.Command(command.get(), Optional.empty(), metadata));
            Inbox<S> inbox = new Inbox<>(this, version);
            if (outbox.equals(Envelope.HELD)) {
                return inbox.retry(entry, event.get().pair(), acknowledgement);
            }
            Inbox.Handled<S> handled =
                    Envelope.holdsCommands(outbox)
                            ? new Inbox.Handled<>(inbox.decide(entry), metadata)
                            : inbox.ofHandler(entry, event.get().event());
            decision = handled.decision();
            metadata = handled.metadata();
            Optional<Rejection> why = handled.waits().or(() -> rejection(handled.decision()));
            if (why.isEmpty()) {
                why = outboxRejection(decision, metadata, outbox, event.get().sizeBytes());
            }
            if (why.isPresent()) return new Acknowledged.Rejected(why.get());
        }
        EntryEffects result = decision.effects().acknowledging(acknowledgement);
        Content.Decided content = content(decision, Optional.empty(), result, metadata);
        return new Acknowledged.Accepted(appended(id, stampMillis, content, decision, sessions));
    }

    EncodedDecision<S> withoutEvents(EntryEffects decided) {
        return new EncodedDecision<>(
                List.of(), Payload.EMPTY, Optional.empty(), state, List.of(), decided);
    }

    private static Entry with(Entry command, Content content) {
        return Entry.of(command.id(), command.stampMillis(), content);
    }

    private DecidingState<S> with(S state, Sessions sessions) {
        return new DecidingState<>(machine, state, sessions, format, effects, stepsMillis);
    }

    /** The same sessions and effects, with another decider and state. */
    public DecidingState<S> with(Decider<S> machine, S state) {
        return new DecidingState<>(machine, state, sessions, format, effects, stepsMillis);
    }

    private long steadyMillis(Entry entry) {
        return entry.stampMillis() - stepsMillis;
    }

    @Override
    public SpeculativeState after(Entry entry) {
        if (entry.content() instanceof Content.OpenSession c) {
            return with(
                    state,
                    sessions.open(entry.id(), steadyMillis(entry), c.limits(), c.evictsIdle())
                            .after());
        }
        if (entry.content() instanceof Content.CloseSession c) {
            return with(state, sessions.close(c.session()));
        }
        if (entry.content() instanceof Content.SnapshotMarker c && c.purges()) {
            return with(
                    machine.purged(state, steadyMillis(entry)), sessions.purged(c.purgesUpTo()));
        }
        if (entry.content() instanceof Content.VersionRaised c && c.format() > format) {
            return new DecidingState<>(
                    machine.inFormat(c.format()),
                    state,
                    sessions,
                    c.format(),
                    effects,
                    stepsMillis);
        }
        if (entry.content() instanceof Content.ClockStep c) {
            long sum = stepsMillis + c.millis();
            return new DecidingState<>(
                    machine.afterSteps(sum), state, sessions, format, effects, sum);
        }
        boolean decided = entry.content() instanceof Content.Decided;
        if (decided || entry.content() instanceof Content.Command) {
            throw new IllegalArgumentException("it was decided elsewhere: " + entry);
        }
        return this;
    }
}
