package io.ringfence.internal.replica.entity;

import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.effects.EncodedDecision;
import io.ringfence.protocol.internal.effects.EntryEffects;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Shortens a decision of an entity that is larger than a command, or says why it is rejected. */
final class LargeDecisions {
    private LargeDecisions() {}

    /** Empty for a decision without events, which names no entity. */
    static <S> Optional<EncodedDecision<S>> limited(
            S before, EncodedDecision<S> decided, int bytesMax) {
        List<?> events = decided.decoded();
        if (events.isEmpty()) return Optional.empty();
        EntityEvent last = (EntityEvent) events.get(events.size() - 1);
        EncodedDecision<S> shorter = decided;
        if (last.write() == EntityEvent.Write.DELETE || last.value().length == 0) {
            shorter = cancellingAll(shorter, last);
            if (shorter.sizeBytes() > bytesMax) shorter = withoutFinalState(shorter, last);
        }
        if (shorter.sizeBytes() <= bytesMax) return Optional.of(shorter);
        return Optional.of(EncodedDecision.refused(tooLarge(shorter, last, bytesMax), before));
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

    private static String tooLarge(EncodedDecision<?> decided, EntityEvent last, int bytesMax) {
        StoredEntity stored = StoredEntity.of(last.value());
        int timers = stored.timers().size();
        return ("the decision of the entity %s is too large: its state has %s bytes, and with %sits"
                    + " events, effects and reply it has %s bytes. The limit is %s bytes"
                    + " (ringfence.leader.command-size). Keep less in this entity, or do less in"
                    + " one decision")
                .formatted(
                        last.id(),
                        stored.state().length,
                        timers == 0 ? "" : "the names of its " + timers + " timers and ",
                        decided.sizeBytes(),
                        bytesMax);
    }
}
