package io.ringfence.protocol.session;

import io.ringfence.protocol.effects.Envelope;
import io.ringfence.protocol.effects.OutboxQueue;
import io.ringfence.protocol.effects.PendingEffects;
import io.ringfence.protocol.effects.Sent;
import java.util.List;
import java.util.Optional;

/**
 * What one leader allows the timers and outboxes of its group to hold (ADR 0063). The limits apply
 * only to decisions that add something, so a state that exceeds them can shrink.
 *
 * @param outboxBytes an outbox of this size or more takes no further events
 * @param outboxesBytes the same for all outboxes together
 * @param timerBytes no timer is added to timers of this size or more
 */
public record EffectsLimits(long outboxBytes, long outboxesBytes, long timerBytes) {
    public static final EffectsLimits NONE = ofOutbox(Long.MAX_VALUE);

    /** How many outboxes may contain events at a time. Each has metrics and a status. */
    public static final int OUTBOXES_MAX = 256;

    /** Limits only the size of each outbox. */
    public static EffectsLimits ofOutbox(long bytes) {
        return new EffectsLimits(bytes, Long.MAX_VALUE, Long.MAX_VALUE);
    }

    /**
     * Why a decision may not publish to those outboxes.
     *
     * @param exempt the outbox that the same entry acknowledges, which could otherwise never drain
     */
    Optional<String> outboxRefusal(PendingEffects pending, Iterable<String> names, String exempt) {
        int count = 0;
        long taken = 0;
        for (var each : pending.outboxes().entrySet()) {
            // Messages have their own limit, or a receiver that is down would stop all publishing.
            if (Envelope.holdsCommands(each.getKey())) continue;
            count++;
            taken += each.getValue().sizeBytes();
        }
        for (String name : names) {
            if (name.equals(exempt)) continue;
            OutboxQueue outbox = pending.outbox(name);
            if (outbox.sizeBytes() >= outboxBytes) return Optional.of(full(name, outbox));
            if (outbox.isEmpty() && ++count > OUTBOXES_MAX) {
                return Optional.of(
                        "the outbox "
                                + name
                                + " cannot be used: at most "
                                + OUTBOXES_MAX
                                + " outboxes may contain events at a time");
            }
            // A handler's command frees its own event, and may be what drains the outboxes.
            if (exempt.isEmpty() && taken >= outboxesBytes) {
                return Optional.of(
                        "the outboxes are full: their undelivered events take "
                                + taken
                                + " bytes, and the limit is "
                                + outboxesBytes
                                + " bytes (ringfence.heap.budget)");
            }
        }
        return Optional.empty();
    }

    private String full(String name, OutboxQueue outbox) {
        return "the outbox "
                + name
                + " is full: "
                + outbox.size()
                + " undelivered events"
                + (outbox.deadLetters().isEmpty()
                        ? ""
                        : " and " + outbox.deadLetters().size() + " dead letters")
                + " take "
                + outbox.sizeBytes()
                + " bytes, and the limit is "
                + outboxBytes
                + " bytes (ringfence.outbox.size, ringfence.heap.budget)";
    }

    /**
     * Why a client or a timer may not send those commands. One receiver may take a quarter of an
     * outbox's room. When four have taken theirs, each receiver still has a small part of its own.
     */
    Optional<String> messageRefusal(PendingEffects pending, List<Sent> sent) {
        long quarter = outboxBytes / 4;
        long taken = 0;
        for (var each : pending.outboxes().entrySet()) {
            if (!Envelope.isToPartition(each.getKey())) continue;
            taken += Math.min(each.getValue().sizeBytes(), quarter);
        }
        long limit = taken < 4 * quarter ? quarter : outboxBytes / 64;
        for (Sent each : sent) {
            OutboxQueue outbox = pending.outbox(each.outbox());
            if (each.failure().isPresent() || outbox.sizeBytes() < limit) continue;
            return Optional.of(
                    outbox.size()
                            + " messages wait for partition "
                            + Envelope.receiverOf(each.outbox())
                            + ", and take "
                            + outbox.sizeBytes()
                            + " bytes. The limit is "
                            + limit
                            + " bytes (ringfence.outbox.size, ringfence.heap.budget)");
        }
        return Optional.empty();
    }

    /** What a decision adds to the outboxes that already take a receiver's room. */
    public long backedUpBytes(PendingEffects before, PendingEffects after) {
        long added = 0;
        for (var each : before.outboxes().entrySet()) {
            long bytes = each.getValue().sizeBytes();
            if (bytes < outboxBytes / 4) continue;
            added += Math.max(0, after.outbox(each.getKey()).sizeBytes() - bytes);
        }
        return added;
    }

    /** Whether the outbox holds more than clients and timers can have put there. */
    public boolean isOverfilled(OutboxQueue outbox) {
        return outbox.sizeBytes() / 2 >= outboxBytes;
    }

    /** Why a decision may not add to those timers. */
    Optional<String> timerRefusal(PendingEffects pending) {
        if (pending.timerBytes() < timerBytes) return Optional.empty();
        return Optional.of(
                "the timers are full: "
                        + pending.timers().size()
                        + " timers take "
                        + pending.timerBytes()
                        + " bytes, and the limit is "
                        + timerBytes
                        + " bytes. Cancel timers, or raise ringfence.heap.budget");
    }
}
