package io.ringfence.protocol.internal.simulation;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.effects.EncodedDecision;
import io.ringfence.protocol.internal.effects.EntryEffects;
import io.ringfence.protocol.internal.effects.Feed;
import io.ringfence.protocol.internal.effects.FeedDemand;
import io.ringfence.protocol.internal.effects.PendingEffects;
import io.ringfence.protocol.internal.effects.ScheduledTimer;
import io.ringfence.protocol.internal.effects.Subscription;
import io.ringfence.protocol.internal.effects.TimerWindow;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.log.Growth;
import io.ringfence.protocol.internal.session.Decider;
import io.ringfence.protocol.internal.session.EffectsLimits;
import io.ringfence.protocol.internal.session.FeedRules;
import io.ringfence.protocol.internal.types.TypeReaders;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * Makes each decision of a state machine one of four entities, of the kinds a and b. A decision
 * gets a last event such as {@code @a1 sent}, which names its entity and its outbox. {@link
 * FeedLedger} has the properties.
 *
 * @param ignoresFeed a mutant: the leader logs only what its own node declares
 */
record SimEntities<S>(
        Decider<S> plain, List<Subscription> declared, FeedDemand demand, boolean ignoresFeed)
        implements Decider<S> {
    /** Published outboxes, with a sequential and with a concurrent handler. */
    static final List<String> OUTBOXES = List.of("sent", "calls");

    private static final int RECORD_BYTES = 50;

    /** The entity of a decision, and its outbox or the empty string. */
    record Label(String entity, String outbox) {
        String kind() {
            return entity.substring(0, 1);
        }

        /** Empty unless an entity has decided on those events. */
        static Optional<Label> of(List<Payload> events) {
            String last = events.isEmpty() ? "" : events.get(events.size() - 1).utf8();
            return last.startsWith("@")
                    ? Optional.of(new Label(last.substring(1, 3), last.substring(4)))
                    : Optional.empty();
        }
    }

    @Override
    public EncodedDecision<S> decide(S state, Entry command, int version) {
        // The session client would treat a full outbox in the heap as a lost response.
        boolean mayPublish =
                demand.isActive() || ((Content.Command) command.content()).session().isEmpty();
        return labelled(plain.decide(state, command, version), command.id(), mayPublish);
    }

    @Override
    public EncodedDecision<S> onTimer(
            S state, String key, EntryId id, long stampMillis, int version) {
        return labelled(plain.onTimer(state, key, id, stampMillis, version), id, true);
    }

    private static <S> EncodedDecision<S> labelled(
            EncodedDecision<S> made, EntryId id, boolean mayPublish) {
        if (made.events().isEmpty()) return made;
        SplittableRandom dice =
                new SplittableRandom(1_000 * id.index().value() + id.epoch().value());
        String entity = (dice.nextBoolean() ? "a" : "b") + dice.nextInt(2);
        List<String> outboxes =
                mayPublish && dice.nextBoolean()
                        ? List.of(OUTBOXES.get(dice.nextInt(2)))
                        : List.of();
        List<Payload> events = new ArrayList<>(made.events());
        events.add(Payload.utf8("@" + entity + " " + String.join("", outboxes)));
        EntryEffects effects =
                EntryEffects.of(made.effects().cancelled(), made.effects().scheduled(), outboxes);
        return new EncodedDecision<>(
                events, made.reply(), Optional.empty(), made.after(), null, effects);
    }

    @Override
    public SimEntities<S> feeding(Feed feed) {
        FeedDemand now = demand.of(declared, ignoresFeed ? Feed.NONE : feed);
        return new SimEntities<>(plain, declared, now, ignoresFeed);
    }

    /** Like a real entity, it logs its events and its state only on demand. */
    @Override
    public Optional<FeedRules.Source> sourceOf(Content.Decided content, List<?> decoded) {
        Label label = Label.of(content.events()).orElse(null);
        if (label == null) return Optional.empty();
        boolean logged = demand.needsEvents(label.kind()) || !label.outbox().isEmpty();
        int events = logged ? content.events().size() : 0;
        int decisionBytes = demand.histories().contains(label.kind()) ? RECORD_BYTES : 0;
        return Optional.of(
                new FeedRules.Source(label.kind(), events, events * RECORD_BYTES, decisionBytes));
    }

    @Override
    public SimEntities<S> readBy(TypeReaders readers) {
        Decider<S> limited = plain.readBy(readers);
        return limited.equals(plain)
                ? this
                : new SimEntities<>(limited, declared, demand, ignoresFeed);
    }

    @Override
    public Optional<String> unreadable(EncodedDecision<S> decision) {
        return plain.unreadable(decision);
    }

    @Override
    public boolean hasTimersByKey() {
        return plain.hasTimersByKey();
    }

    @Override
    public List<ScheduledTimer> timersOf(S state, Payload command, PendingEffects heap) {
        return plain.timersOf(state, command, heap);
    }

    @Override
    public TimerWindow storedTimers(S state) {
        return plain.storedTimers(state);
    }

    @Override
    public Optional<S> withMoreTimers(S state) {
        return plain.withMoreTimers(state);
    }

    @Override
    public EncodedDecision<S> postponed(S state, ScheduledTimer later) {
        return plain.postponed(state, later);
    }

    @Override
    public Growth declaredGrowth(Payload command) {
        return plain.declaredGrowth(command);
    }

    @Override
    public Growth growth(S before, S after) {
        return plain.growth(before, after);
    }

    @Override
    public EffectsLimits limits() {
        return plain.limits();
    }

    /** The demand is a cache, which differs between a leader and its replica. */
    @Override
    public boolean equals(Object other) {
        return other instanceof SimEntities<?> that && plain.equals(that.plain);
    }

    @Override
    public int hashCode() {
        return plain.hashCode();
    }
}
