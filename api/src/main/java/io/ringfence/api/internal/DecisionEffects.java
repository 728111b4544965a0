package io.ringfence.api.internal;

import io.ringfence.api.Decision;
import io.ringfence.api.Effects;
import io.ringfence.protocol.internal.effects.EntryEffects;
import io.ringfence.protocol.internal.effects.ScheduledTimer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** Converts the effects of a decision to the form that the log stores. */
public final class DecisionEffects {
    /** A later time is never reached. */
    private static final Instant LAST = Instant.ofEpochMilli(Long.MAX_VALUE - 1);

    private DecisionEffects() {}

    public static EntryEffects of(Decision<?, ?> decision) {
        Effects effects = decision.effects();
        if (effects.isEmpty()) return EntryEffects.NONE;
        List<String> cancelled = new ArrayList<>();
        List<ScheduledTimer> scheduled = new ArrayList<>();
        effects.timers()
                .forEach(
                        (key, time) ->
                                time.ifPresentOrElse(
                                        at -> scheduled.add(new ScheduledTimer(key, millis(at))),
                                        () -> cancelled.add(key)));
        List<String> outboxes =
                decision.events().isEmpty() ? List.of() : List.copyOf(effects.outboxes());
        return EntryEffects.of(cancelled, scheduled, outboxes);
    }

    /** Rounded up, so that no timer fires early. */
    public static long millis(Instant at) {
        if (at.isBefore(Instant.EPOCH)) return 0;
        return at.isBefore(LAST) ? at.plusNanos(999_999).toEpochMilli() : LAST.toEpochMilli();
    }
}
