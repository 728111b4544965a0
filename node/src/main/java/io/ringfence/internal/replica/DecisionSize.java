package io.ringfence.internal.replica;

import io.ringfence.entity.internal.EntityEvent;
import io.ringfence.entity.internal.StoredEntity;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.effects.EncodedDecision;
import io.ringfence.protocol.effects.EntryEffects;
import io.ringfence.protocol.format.Feature;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Keeps the events, the effects and the reply of a decision within the size of one command. */
final class DecisionSize {
    private static final String SETTING = " (ringfence.leader.command-size)";

    private DecisionSize() {}

    /** The decision, a shorter one with the same result, or a rejection. */
    static <S> EncodedDecision<S> limited(
            S before, EncodedDecision<S> decided, int bytesMax, int format) {
        if (bytes(decided) <= bytesMax) return decided;
        EntityEvent last = lastOfEntity(decided).orElse(null);
        if (last == null) return EncodedDecision.refused(tooLarge(decided, bytesMax), before);
        EncodedDecision<S> shorter = decided;
        if (last.write() == EntityEvent.Write.DELETE || last.value().length == 0) {
            if (Feature.CANCELLED_OWNERS.isActive(format)) shorter = cancellingAll(shorter, last);
            if (bytes(shorter) > bytesMax) shorter = withoutFinalState(shorter, last);
        }
        return bytes(shorter) <= bytesMax
                ? shorter
                : EncodedDecision.refused(tooLarge(shorter, last, bytesMax), before);
    }

    private static long bytes(EncodedDecision<?> decided) {
        long bytes = (long) decided.reply().size() + decided.effects().sizeBytes();
        for (Payload event : decided.events()) bytes += Math.max(1, event.size());
        return bytes;
    }

    private static Optional<EntityEvent> lastOfEntity(EncodedDecision<?> decided) {
        List<?> events = decided.decoded();
        return !events.isEmpty() && events.get(events.size() - 1) instanceof EntityEvent last
                ? Optional.of(last)
                : Optional.empty();
    }

    /** An entity that is no longer stored has no timers, however many earlier decisions gave it. */
    private static <S> EncodedDecision<S> cancellingAll(EncodedDecision<S> d, EntityEvent last) {
        if (d.effects().cancelled().isEmpty()) return d;
        return with(d, d.events(), d.decoded(), d.effects().cancellingAllOf(last.id()));
    }

    /** Only watches get the state between the last event and the deletion. */
    private static <S> EncodedDecision<S> withoutFinalState(
            EncodedDecision<S> d, EntityEvent last) {
        EntityEvent shorter = last.withoutValue();
        List<Payload> events = new ArrayList<>(d.events());
        List<Object> decoded = new ArrayList<>(d.decoded());
        events.set(events.size() - 1, Payload.wrap(EntityEvent.CODEC.encode(shorter)));
        decoded.set(decoded.size() - 1, shorter);
        return with(d, events, decoded, d.effects());
    }

    private static <S> EncodedDecision<S> with(
            EncodedDecision<S> d, List<Payload> events, List<?> decoded, EntryEffects effects) {
        return new EncodedDecision<>(events, d.reply(), d.refusal(), d.after(), decoded, effects);
    }

    private static String tooLarge(EncodedDecision<?> decided, int bytesMax) {
        String parts =
                decided.effects().isEmpty()
                        ? "its events and its reply"
                        : "its events, effects and reply";
        return "%s have %s bytes, and may have %s together%s"
                .formatted(parts, bytes(decided), bytesMax, SETTING);
    }

    private static String tooLarge(EncodedDecision<?> decided, EntityEvent last, int bytesMax) {
        StoredEntity stored = StoredEntity.of(last.value());
        int timers = stored.timers().size();
        return ("the decision of the entity %s is too large: its state has %s bytes, and with %sits"
                        + " events, effects and reply it has %s bytes. The limit is %s bytes%s."
                        + " Keep less in this entity, or do less in one decision")
                .formatted(
                        last.id(),
                        stored.state().length,
                        timers == 0 ? "" : "the names of its " + timers + " timers and ",
                        bytes(decided),
                        bytesMax,
                        SETTING);
    }
}
