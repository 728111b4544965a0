package io.ringfence.protocol.internal.effects;

import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.format.Feature;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * What one entry does to the timers and the outboxes, in the order of these fields.
 *
 * @param fired the key of the timer that the entry fires
 * @param cancelled keys of timers
 * @param scheduled each replaces the timer with its key
 * @param outboxes each gets all events of the entry
 * @param origin makes the keys of these events unique across groups; 0 if they have none
 * @param sent the commands for partitions
 * @param cancelledOwner cancels each timer whose key has this text before its last {@code #}, like
 *     {@code cancelled}
 */
public record EntryEffects(
        Optional<String> fired,
        Optional<Acknowledgement> acknowledged,
        List<String> cancelled,
        List<ScheduledTimer> scheduled,
        List<String> outboxes,
        long origin,
        List<Sent> sent,
        Optional<String> cancelledOwner) {
    public static final EntryEffects NONE = of(List.of(), List.of(), List.of());

    private static final int PART_BYTES = 64;

    public EntryEffects {
        cancelled = List.copyOf(cancelled);
        scheduled = List.copyOf(scheduled);
        outboxes = List.copyOf(outboxes);
        sent = List.copyOf(sent);
    }

    /** Without {@code cancelledOwner}. */
    public EntryEffects(
            Optional<String> fired,
            Optional<Acknowledgement> acknowledged,
            List<String> cancelled,
            List<ScheduledTimer> scheduled,
            List<String> outboxes,
            long origin,
            List<Sent> sent) {
        this(fired, acknowledged, cancelled, scheduled, outboxes, origin, sent, Optional.empty());
    }

    /** The effects that a state machine can decide on. */
    public static EntryEffects of(
            List<String> cancelled, List<ScheduledTimer> scheduled, List<String> outboxes) {
        return new EntryEffects(
                Optional.empty(), Optional.empty(), cancelled, scheduled, outboxes, 0, List.of());
    }

    /**
     * These effects as the result of a timer. What a timer schedules is due a millisecond later at
     * the earliest, so the timers that are due at one time always come to an end.
     */
    public EntryEffects firing(String key, long nowMillis) {
        List<ScheduledTimer> later =
                scheduled.stream().map(timer -> timer.notBefore(nowMillis + 1)).toList();
        return new EntryEffects(
                Optional.of(key),
                acknowledged,
                cancelled,
                later,
                outboxes,
                origin,
                sent,
                cancelledOwner);
    }

    public EntryEffects acknowledging(Acknowledgement acknowledgement) {
        return new EntryEffects(
                fired,
                Optional.of(acknowledgement),
                cancelled,
                scheduled,
                outboxes,
                origin,
                sent,
                cancelledOwner);
    }

    EntryEffects cancelling(List<String> keys) {
        return new EntryEffects(
                fired, acknowledged, keys, scheduled, outboxes, origin, sent, cancelledOwner);
    }

    /** For an entry whose published events go into the feed. */
    public EntryEffects withoutOutboxes() {
        if (outboxes.isEmpty()) return this;
        return new EntryEffects(
                fired, acknowledged, cancelled, scheduled, List.of(), 0, sent, cancelledOwner);
    }

    /** In place of the single cancellations. */
    public EntryEffects cancellingAllOf(String owner) {
        return new EntryEffects(
                fired,
                acknowledged,
                List.of(),
                scheduled,
                outboxes,
                origin,
                sent,
                Optional.of(owner));
    }

    public EntryEffects sending(List<Sent> commands) {
        return new EntryEffects(
                fired,
                acknowledged,
                cancelled,
                scheduled,
                outboxes,
                origin,
                commands,
                cancelledOwner);
    }

    /**
     * These effects as an entry in that data format records them, from a leader with that origin.
     */
    public EntryEffects in(int format, long leaderOrigin) {
        List<Sent> recorded =
                sent.isEmpty() || Feature.MESSAGE_PAIRS.isActive(format)
                        ? sent
                        : sent.stream().map(each -> each.withPair(Sent.NO_PAIR)).toList();
        if (outboxes.isEmpty()) return recorded.equals(sent) ? this : sending(recorded);
        return new EntryEffects(
                fired,
                acknowledged,
                cancelled,
                scheduled,
                outboxes,
                leaderOrigin,
                recorded,
                cancelledOwner);
    }

    /** What the outboxes get of those events, each of which {@code each} may shorten. */
    public List<Payload> published(List<Payload> events, UnaryOperator<Payload> each) {
        return outboxes.isEmpty() ? List.of() : events.stream().map(each).toList();
    }

    public boolean isEmpty() {
        return fired.isEmpty()
                && acknowledged.isEmpty()
                && cancelled.isEmpty()
                && cancelledOwner.isEmpty()
                && scheduled.isEmpty()
                && outboxes.isEmpty()
                && sent.isEmpty();
    }

    /** A bound on the bytes in an entry; 0 without effects. Snapshot positions depend on it. */
    public int sizeBytes() {
        if (isEmpty()) return 0;
        int bytes = fired.map(EntryEffects::sizeBytes).orElse(0);
        bytes +=
                acknowledged
                        .map(
                                a ->
                                        sizeBytes(a.outbox() + a.cause().error())
                                                + a.detail().sizeBytes())
                        .orElse(0);
        for (String key : cancelled) bytes += sizeBytes(key);
        bytes += cancelledOwner.map(EntryEffects::sizeBytes).orElse(0);
        for (ScheduledTimer timer : scheduled) bytes += sizeBytes(timer.key());
        for (String outbox : outboxes) bytes += sizeBytes(outbox);
        for (Sent each : sent) {
            String error = each.failure().map(DeadLetter.Cause::error).orElse("");
            bytes += sizeBytes(each.outbox() + error) + each.command().size();
        }
        return bytes;
    }

    /** At most three bytes of UTF-8 for a char. */
    private static int sizeBytes(String name) {
        return PART_BYTES + 3 * name.length();
    }
}
