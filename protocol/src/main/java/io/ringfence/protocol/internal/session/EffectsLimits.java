package io.ringfence.protocol.internal.session;

import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.internal.effects.Acknowledgement;
import io.ringfence.protocol.internal.effects.DeadLetter;
import io.ringfence.protocol.internal.effects.Envelope;
import io.ringfence.protocol.internal.effects.EventId;
import io.ringfence.protocol.internal.effects.OutboxQueue;
import io.ringfence.protocol.internal.effects.PendingEffects;
import io.ringfence.protocol.internal.effects.Sent;
import java.util.List;
import java.util.Optional;

/**
 * What one leader allows the timers and outboxes of its group to hold (ADR 0063). The limits apply
 * only to decisions that add something, so a state that exceeds them can shrink.
 *
 * @param outboxBytes an outbox of this size or more takes no further events
 * @param outboxesBytes what all outboxes share; each may take three quarters of what the others
 *     leave
 * @param timerBytes no timer is added to timers of this size or more
 */
public record EffectsLimits(long outboxBytes, long outboxesBytes, long timerBytes) {
    public static final EffectsLimits NONE = ofOutbox(Long.MAX_VALUE);

    /** How many outboxes may contain events at a time. Each has metrics and a status. */
    public static final int OUTBOXES_MAX = 256;

    /** How many times its limit an outbox may hold because of one decision, or of its handler. */
    private static final int OVERDRAFT_MAX = 4;

    private static final String SETTINGS = " bytes (ringfence.outbox.size, ringfence.heap.budget)";
    private static final String CUT = "...";

    /** Limits only the size of each outbox. */
    public static EffectsLimits ofOutbox(long bytes) {
        return new EffectsLimits(bytes, Long.MAX_VALUE, Long.MAX_VALUE);
    }

    /**
     * The size at which that outbox is full. Whatever the others hold, it keeps a part of its own,
     * and what one of them holds beyond {@link #outboxBytes} takes nothing from it.
     */
    public long limit(PendingEffects pending, String name) {
        if (outboxesBytes == Long.MAX_VALUE) return outboxBytes;
        long left = outboxesBytes;
        for (var each : pending.outboxes().entrySet()) {
            // Messages have their own limit, or a receiver that is down would stop all publishing.
            if (Envelope.holdsCommands(each.getKey()) || each.getKey().equals(name)) continue;
            left -= Math.min(each.getValue().sizeBytes(), outboxBytes);
        }
        return Math.min(outboxBytes, Math.max(left / 4 * 3, outboxesBytes / OUTBOXES_MAX));
    }

    /**
     * Why a decision may not add that many bytes to each of those outboxes. The rejection is {@code
     * Overloaded} if deliveries will free space.
     *
     * @param drained the outbox whose event the same entry removes; empty without one
     * @param freedBytes the size of that event
     */
    Optional<Rejection> outboxRejection(
            PendingEffects pending,
            List<String> names,
            long bytes,
            String drained,
            long freedBytes) {
        int count = 0;
        for (String each : pending.outboxes().keySet()) if (!Envelope.holdsCommands(each)) count++;
        for (String name : names) {
            OutboxQueue outbox = pending.outbox(name);
            // A handler's command frees its own event, and may be what drains the other outboxes.
            long limit = drained.isEmpty() ? limit(pending, name) : outboxBytes;
            long after = outbox.sizeBytes() + bytes;
            boolean fits;
            if (name.equals(drained)) {
                // Otherwise a full outbox could never drain. Messages may have filled it further.
                fits =
                        bytes <= freedBytes
                                || mayOverdraw(after - freedBytes)
                                || hasReceived(pending);
            } else if (outbox.isEmpty()) {
                if (++count > OUTBOXES_MAX) return Optional.of(oneTooMany(name));
                fits = mayOverdraw(after);
            } else if (outbox.sizeBytes() >= limit) {
                return Optional.of(
                        OutboxQueue.overloaded(name, " is full: " + usage(outbox, limit)));
            } else {
                fits = after - limit <= limit / 3;
            }
            if (fits) continue;
            String why =
                    (" has no room for the " + bytes + " bytes of this decision: ")
                            + usage(outbox, limit)
                            + ". Publish fewer events at a time, or raise the limit";
            // A handler that waited for its own outbox would wait for itself.
            boolean temporary = mayOverdraw(bytes) && !name.equals(drained);
            Rejection overloaded = OutboxQueue.overloaded(name, why);
            return Optional.of(temporary ? overloaded : new Rejection.Failed(overloaded.reason()));
        }
        return Optional.empty();
    }

    private boolean mayOverdraw(long bytes) {
        return bytes / OVERDRAFT_MAX < outboxBytes;
    }

    private static boolean hasReceived(PendingEffects pending) {
        return pending.written().keySet().stream().anyMatch(Envelope::isInbox);
    }

    static Rejection oneTooMany(String name) {
        return OutboxQueue.overloaded(
                name,
                " cannot be used: at most "
                        + OUTBOXES_MAX
                        + " outboxes may contain events at a time");
    }

    private String usage(OutboxQueue outbox, long limit) {
        int dead = outbox.deadLetters().size();
        return (outbox.size() + " undelivered events")
                + (dead == 0 ? "" : " and " + dead + " dead letters")
                + (" take " + outbox.sizeBytes() + " bytes, and ")
                + (limit < outboxBytes ? "beside the other outboxes " : "")
                + ("the limit is " + limit + SETTINGS);
    }

    /**
     * Shortens the error of a dead letter to the room in its outbox, so that an event can always be
     * given up (ADR 0065). Above half of the limit, the waiting events divide that room. The first
     * dead letter keeps its error, so that the operator has one.
     */
    public Acknowledgement fitted(PendingEffects pending, Acknowledgement dead) {
        String error = dead.cause().error();
        if (error.isEmpty() || Envelope.holdsCommands(dead.outbox())) return dead;
        OutboxQueue outbox = pending.outbox(dead.outbox());
        long limit = limit(pending, dead.outbox());
        int sharing = outbox.sizeBytes() < limit / 2 ? 1 : Math.max(1, outbox.size());
        long chars = (limit - outbox.sizeBytes()) / sharing / Character.BYTES;
        if (error.length() <= chars || outbox.deadLetters().isEmpty()) return dead;
        int end = (int) Math.max(0, chars - CUT.length());
        if (Character.isLowSurrogate(error.charAt(end))) end--;
        String kept = end <= 0 ? "" : error.substring(0, end) + CUT;
        return Acknowledgement.dead(
                dead.outbox(), dead.upTo(), new DeadLetter.Cause(dead.cause().attempts(), kept));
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
            if (!Envelope.isToPartition(each.outbox()) || outbox.sizeBytes() < limit) continue;
            return Optional.of(
                    outbox.size()
                            + " messages wait for partition "
                            + Envelope.receiverOf(each.outbox())
                            + ", and take "
                            + outbox.sizeBytes()
                            + " bytes. The limit is "
                            + limit
                            + SETTINGS);
        }
        return Optional.empty();
    }

    /**
     * Why no further message is held. It waits at its sender, which throttles the clients.
     *
     * @param parked the message that it follows, if any
     */
    Optional<Rejection> holdingRejection(OutboxQueue held, Optional<EventId> parked) {
        if (held.sizeBytes() < outboxBytes) return Optional.empty();
        String full =
                (" is full: " + held.size() + " held messages take " + held.sizeBytes())
                        + (" bytes, and the limit is " + outboxBytes + SETTINGS);
        if (parked.isEmpty()) {
            String subject = "the receiver's outbox " + Envelope.HELD;
            return Optional.of(Rejection.Overloaded.ofUpgrade(subject + full));
        }
        String next = ". The receiver's next message is " + MessageOrder.behind(parked.get());
        return Optional.of(OutboxQueue.overloaded(Envelope.HELD, full + next));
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

    /**
     * Why no further message may be sent to partitions whose timers take that much. Each waiting
     * message may schedule a timer, which is about as large as the message.
     */
    Optional<String> timerRefusalOfMessages(long takenBytes, PendingEffects pending) {
        if (takenBytes < timerBytes - timerBytes / 4
                || takenBytes + pending.messageBytes() < timerBytes) return Optional.empty();
        return Optional.of(
                "the timers are full, and the messages of this command may add more: the timers"
                        + (" of a partition take " + takenBytes + " bytes, and the limit is ")
                        + (timerBytes + " bytes. Cancel timers, or raise ringfence.heap.budget"));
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
