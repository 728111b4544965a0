package io.ringfence.internal.replica.entity;

import io.ringfence.api.Decision;
import io.ringfence.api.internal.EventSourcedMachine;
import io.ringfence.api.internal.codec.AwaitsUpgrade;
import io.ringfence.entity.internal.EntityReply;
import io.ringfence.entity.internal.Idempotent;
import io.ringfence.entity.internal.Kind;
import io.ringfence.entity.internal.encoding.Frames;
import io.ringfence.internal.replica.entity.levels.IdempotencyRecord;
import io.ringfence.internal.replica.entity.store.EntityMap;
import io.ringfence.internal.replica.entity.store.SideChanges;
import io.ringfence.protocol.internal.format.Feature;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * What one decision does with the idempotency keys of its entity (ADR 0093). A key's record is in
 * the entry of its first decision, so either both are committed, or neither.
 *
 * @param nowMillis the steady time, so that setting the clocks forward shortens no window
 */
record IdempotentDecision(EntityMap entities, String id, long nowMillis) {
    /** Returns the first reply, or else makes the decision and remembers its reply. */
    Decision<EntityEvent, EntityReply> once(
            Kind<?, ?, ?, ?> kind,
            Idempotent command,
            Supplier<Decision<EntityEvent, EntityReply>> decide) {
        if (!entities.demand().isActive()) {
            throw AwaitsUpgrade.ofOthers(
                    "idempotency keys need data format " + Feature.IDEMPOTENCY_KEYS.format(), null);
        }
        long digest = command.digest(kind);
        String key = IdempotencyRecord.keyOf(id, command.hash());
        byte[] stored = entities.get(key);
        if (stored != null) {
            IdempotencyRecord first = new IdempotencyRecord(command.hash(), stored);
            // The entry of a repeat would take an erased reply past the erasure's purge.
            if (first.expiryMillis() > nowMillis
                    && !first.isErasedBy(entities.get(IdempotencyRecord.markOf(key)))) {
                return repeated(kind, first, digest);
            }
        }
        Decision<EntityEvent, EntityReply> decision = decide.get();
        byte[] reply = encoded(kind, (EntityReply.Reply) decision.reply());
        long windowMillis = TimeUnit.MILLISECONDS.convert(kind.entity().idempotencyWindow());
        long expiryMillis = nowMillis + Math.min(windowMillis, Long.MAX_VALUE - nowMillis);
        var added = IdempotencyRecord.of(command.hash(), nowMillis, expiryMillis, digest, reply);
        return decision.effects()
                .persistAll(with(added, decision.events()), Idempotent.replyOf(kind, reply));
    }

    private static Decision<EntityEvent, EntityReply> repeated(
            Kind<?, ?, ?, ?> kind, IdempotencyRecord first, long digest) {
        if (first.digest() == digest) {
            return Decision.reply(Idempotent.replyOf(kind, first.reply()));
        }
        throw new IllegalArgumentException(
                "the idempotency key was already used for another command to this entity: repeat"
                        + " the first command unchanged, or use a new key");
    }

    private static byte[] encoded(Kind<?, ?, ?, ?> kind, EntityReply.Reply reply) {
        try {
            return Idempotent.jsonOf(kind, reply);
        } catch (RuntimeException e) {
            throw EventSourcedMachine.failure("the reply cannot be encoded", e);
        }
    }

    /** The leader does not know whether an entity has keys, so each erasure leaves a mark. */
    Decision<EntityEvent, EntityReply> erasing(Decision<EntityEvent, EntityReply> deletion) {
        if (!entities.demand().isActive()) return deletion;
        return deletion.effects()
                .persistAll(
                        with(IdempotencyRecord.mark(nowMillis), deletion.events()),
                        deletion.reply());
    }

    private List<EntityEvent> with(IdempotencyRecord added, List<EntityEvent> events) {
        if (events.isEmpty()) {
            SideChanges side = SideChanges.NONE.with(added);
            return List.of(
                    new EntityEvent(id, Frames.NONE, EntityEvent.Write.NONE, Frames.NONE, side));
        }
        List<EntityEvent> all = new ArrayList<>(events);
        all.set(all.size() - 1, all.get(all.size() - 1).with(added));
        return all;
    }
}
