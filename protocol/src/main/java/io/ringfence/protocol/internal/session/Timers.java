package io.ringfence.protocol.internal.session;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.internal.effects.EncodedDecision;
import io.ringfence.protocol.internal.effects.EntryEffects;
import io.ringfence.protocol.internal.effects.Metadata;
import io.ringfence.protocol.internal.effects.ScheduledTimer;
import io.ringfence.protocol.internal.effects.TimerWindow;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Growth;
import io.ringfence.protocol.internal.log.SpeculativeState.Prepared;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Fires the timers in the heap (ADR 0056) and those on disk (ADR 0085) in one order. The horizon of
 * the stored timers has a place in that order, because an unread timer may be there.
 */
record Timers<S>(DecidingState<S> ahead) {
    private TimerWindow stored() {
        return ahead.machine().storedTimers(ahead.state());
    }

    long nextMillis() {
        if (ahead.effects().isFrozen()) return Long.MAX_VALUE;
        return Math.min(ahead.effects().nextTimerMillis(), stored().next().atMillis());
    }

    ScheduledTimer next() {
        ScheduledTimer stored = stored().next();
        return inHeapBefore(stored).orElse(stored);
    }

    /** A horizon that is never due needs no read. */
    boolean isAtHorizon() {
        TimerWindow stored = stored();
        return stored.timers().isEmpty()
                && stored.horizon().atMillis() < Long.MAX_VALUE
                && inHeapBefore(stored.horizon()).isEmpty();
    }

    private Optional<ScheduledTimer> inHeapBefore(ScheduledTimer position) {
        return ahead.effects().nextTimer().filter(timer -> timer.compareTo(position) < 0);
    }

    /** See {@link DecidingState#fire}. */
    Prepared fire(
            ScheduledTimer timer,
            EntryId id,
            long stampMillis,
            int version,
            Function<Supplier<Growth>, Optional<String>> refusal) {
        Decider<S> machine = ahead.machine();
        EncodedDecision<S> made =
                ahead.readable(
                        machine.onTimer(ahead.state(), timer.key(), id, stampMillis, version));
        EntryEffects firing = made.effects().firing(timer.key(), stampMillis);
        Optional<String> failure =
                made.refusal()
                        .or(() -> outboxRefusal(made))
                        .or(() -> timerRefusal(firing))
                        .or(() -> ahead.messageRefusal(firing, true))
                        .or(() -> refusal.apply(() -> growth(id, made, firing)));
        EncodedDecision<S> decision = made;
        if (failure.isPresent()) {
            decision =
                    postponed(
                            timer,
                            made.awaitsUpgrade()
                                    ? timer.awaitingUpgrade(stampMillis)
                                    : timer.postponed(stampMillis));
        }
        machine.fired(timer, stampMillis, failure);
        EntryEffects result = failure.isPresent() ? decision.effects() : ahead.recorded(firing);
        Content.Decided content = Content.Decided.of(decision.events(), result);
        return ahead.appended(id, stampMillis, content, decision, ahead.sessions());
    }

    /** As for a command, the records that the feed keeps count. */
    private Growth growth(EntryId id, EncodedDecision<S> made, EntryEffects firing) {
        Growth growth = ahead.growth(made.after(), firing);
        if (growth != Growth.NONE) return growth;
        Content.Decided content = Content.Decided.of(made.events(), firing);
        Content.Decided fed = new FeedRules<>(ahead).fed(id, content, made.decoded());
        return fed.feed().appended().isEmpty() ? Growth.NONE : Growth.GROWS;
    }

    private Optional<String> outboxRefusal(EncodedDecision<S> made) {
        return ahead.outboxRejection(made, Metadata.NONE, "", 0).map(Rejection::reason);
    }

    /** A timer that schedules just one timer takes no further room. */
    private Optional<String> timerRefusal(EntryEffects firing) {
        if (firing.scheduled().size() <= 1) return Optional.empty();
        return ahead.timerRefusal(ahead.effects().after(EntryId.ZERO, 0, List.of(), firing));
    }

    /** A timer stays where it is, so a failure moves none into the heap. */
    private EncodedDecision<S> postponed(ScheduledTimer timer, ScheduledTimer later) {
        return ahead.effects().timers().contains(timer)
                ? ahead.withoutEvents(EntryEffects.of(List.of(), List.of(later), List.of()))
                : ahead.machine().postponed(ahead.state(), later);
    }
}
