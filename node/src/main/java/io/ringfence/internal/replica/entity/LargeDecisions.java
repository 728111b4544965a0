package io.ringfence.internal.replica.entity;

import io.ringfence.api.Codec;
import io.ringfence.api.internal.MachineHooks;
import io.ringfence.api.internal.SizeLimits;
import io.ringfence.api.internal.values.ValueText;
import io.ringfence.internal.replica.entity.store.EntityMap;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.effects.EncodedDecision;
import io.ringfence.protocol.internal.effects.EntryEffects;
import java.util.ArrayList;
import java.util.List;

/**
 * Applies the size limits to the decisions of entities. A decision counts as if it logged the whole
 * entity, so that its outcome does not depend on what the leader logs.
 */
record LargeDecisions(Codec<?, ?> codec, SizeLimits limits, MachineHooks.LargeEntities large) {
    /** The length that precedes a large state in its value. */
    private static final int FRAME_BYTES = 3;

    <S> EncodedDecision<S> limited(S before, EncodedDecision<S> decided) {
        if (decided.decoded().isEmpty()) {
            return checked(before, decided, "the decision", decided.sizeBytes(), 0);
        }
        EntityEvent last = last(decided);
        if (last.write() == EntityEvent.Write.NONE) return entry(before, decided);
        if (last.removes()) return deletion(before, decided, last);
        int bytes = bytes(last);
        if (bytes > limits.entityBytes() && grows((EntityMap) before, last)) {
            return EncodedDecision.refused(tooLarge(last), before);
        }
        EncodedDecision<S> result = entry(before, decided);
        if (bytes > limits.entityBytes() / 2 && result.refusal().isEmpty()) {
            large.written(last.id(), bytes, limits.entityBytes());
        }
        return result;
    }

    private static EntityEvent last(EncodedDecision<?> decided) {
        return (EntityEvent) decided.decoded().get(decided.decoded().size() - 1);
    }

    /** The count of events is left out, so that it never makes an entity too large. */
    private static int bytes(EntityEvent last) {
        return last.valueBytes() - last.countBytes() - FRAME_BYTES;
    }

    /** An entity that a higher limit has allowed may stay as large as it is. */
    private static boolean grows(EntityMap before, EntityEvent last) {
        return last.valueBytes() - last.countBytes() > before.find(last.id()).bytesWithoutCount();
    }

    private <S> EncodedDecision<S> entry(S before, EncodedDecision<S> decided) {
        EntityEvent last = last(decided);
        long entryBytes = decided.sizeBytes() - last.value().length + last.valueBytes();
        if (entryBytes <= limits.commandBytes()) return decided;
        // The timers that an entity loses may be as many as it can have.
        int freeingBytes = last.side().freedBytes() > 0 ? last.side().encode().length : 0;
        return checked(
                before,
                decided,
                "the decision of the entity " + ValueText.escaped(last.id()),
                entryBytes,
                (long) last.valueBytes() + freeingBytes);
    }

    private <S> EncodedDecision<S> checked(
            S before, EncodedDecision<S> d, String subject, long entryBytes, long storedBytes) {
        return limits.limited(
                before, d, subject, entryBytes, storedBytes, limits.bytesMax(codec, d.reply()));
    }

    private <S> EncodedDecision<S> deletion(S before, EncodedDecision<S> d, EntityEvent last) {
        EncodedDecision<S> shorter =
                d.sizeBytes() > limits.commandBytes() ? cancellingAll(d, last) : d;
        if (bytes(last) <= limits.entityBytes()) {
            EncodedDecision<S> whole = entry(before, shorter);
            if (whole.refusal().isEmpty()) return whole;
        }
        return entry(before, withoutFinalState(shorter, last));
    }

    /** An entity that is no longer stored has no timers, however many earlier decisions gave it. */
    private static <S> EncodedDecision<S> cancellingAll(EncodedDecision<S> d, EntityEvent last) {
        if (d.effects().cancelled().isEmpty()) return d;
        return with(d, d.events(), d.decoded(), d.effects().cancellingAllOf(last.id()));
    }

    /** Only watches get the state between the last event and the deletion. */
    private static <S> EncodedDecision<S> withoutFinalState(
            EncodedDecision<S> d, EntityEvent last) {
        EntityEvent shorter = last.withoutFinalState();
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

    private String tooLarge(EntityEvent last) {
        return limits.exceeds(
                        "the entity "
                                + ValueText.escaped(last.id())
                                + " is too large: its state and the names of its timers would have",
                        bytes(last),
                        limits.entityBytes(),
                        limits.entitySetting())
                + ". Keep less in this entity, or split it";
    }
}
