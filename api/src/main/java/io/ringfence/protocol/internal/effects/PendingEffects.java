package io.ringfence.protocol.internal.effects;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/** The timers and outboxes of a group after one entry, derived from the log alone. Immutable. */
public final class PendingEffects {
    public static final PendingEffects NONE =
            new PendingEffects(
                    TreePMap.empty(),
                    TreePSet.empty(),
                    TreePMap.empty(),
                    TreePMap.empty(),
                    0,
                    Feed.NONE);

    private final TreePMap<String, ScheduledTimer> byKey;
    private final TreePSet<ScheduledTimer> byTime;

    /** Only those that contain events or dead letters. */
    private final TreePMap<String, OutboxQueue> outboxes;

    private final TreePMap<String, EventId> written;
    private final long timerBytes;
    private final Feed feed;

    private PendingEffects(
            TreePMap<String, ScheduledTimer> byKey,
            TreePSet<ScheduledTimer> byTime,
            TreePMap<String, OutboxQueue> outboxes,
            TreePMap<String, EventId> written,
            long timerBytes,
            Feed feed) {
        this.feed = feed;
        this.byKey = byKey;
        this.byTime = byTime;
        this.outboxes = outboxes;
        this.written = written;
        this.timerBytes = timerBytes;
    }

    /** The state after an entry without metadata. */
    public PendingEffects after(
            EntryId entry, long stampMillis, List<Payload> events, EntryEffects effects) {
        return after(entry, stampMillis, events, effects, Metadata.NONE);
    }

    /** The state after an entry with those events and effects. */
    public PendingEffects after(
            EntryId entry,
            long stampMillis,
            List<Payload> events,
            EntryEffects effects,
            Metadata metadata) {
        if (effects.isEmpty()) return this;
        PendingEffects next = effects.fired().map(this::withoutTimer).orElse(this);
        if (effects.acknowledged().isPresent()) {
            next = next.after(effects.acknowledged().get(), entry, stampMillis);
        }
        for (String key : effects.cancelled()) next = next.withoutTimer(key);
        next = effects.cancelledOwner().map(next::withoutTimersOf).orElse(next);
        for (ScheduledTimer timer : effects.scheduled()) next = next.with(timer);
        for (int i = 0; i < effects.sent().size(); i++) {
            next = next.with(effects.sent().get(i), new EventId(entry, i), stampMillis, metadata);
        }
        if (effects.outboxes().isEmpty()) return next;
        for (int i = 0; i < events.size(); i++) {
            // A slice would keep the bytes of other entries in the heap.
            Payload copy = Payload.wrap(events.get(i).toByteArray());
            OutboxEvent event =
                    new OutboxEvent(
                            new EventId(entry, i), stampMillis, copy, effects.origin(), metadata);
            for (String outbox : effects.outboxes()) next = next.with(outbox, event);
        }
        return next;
    }

    private PendingEffects after(Acknowledgement acknowledged, EntryId entry, long stampMillis) {
        String name = acknowledged.outbox();
        if (name.equals(Freeze.POSITION)) return afterFreeze(acknowledged, entry);
        OutboxQueue left = outbox(name).after(acknowledged, entry, stampMillis);
        TreePMap<String, OutboxQueue> after =
                left.isEmpty() ? outboxes.minus(name) : outboxes.plus(name, left);
        boolean forgets =
                acknowledged.kind() == Acknowledgement.Kind.REWIND
                        || acknowledged.kind() == Acknowledgement.Kind.REMOVE;
        PendingEffects next =
                new PendingEffects(
                        byKey,
                        byTime,
                        after,
                        forgets ? written.minus(name) : written,
                        timerBytes,
                        feed.after(entry, acknowledged));
        return acknowledged.written() ? next.withWritten(name, acknowledged.upTo()) : next;
    }

    /** The state after that part of an entry, which precedes its effects. */
    public PendingEffects after(EntryId entry, FeedChange change) {
        return change.isEmpty() ? this : with(feed.after(entry, change));
    }

    public PendingEffects with(Feed other) {
        return new PendingEffects(byKey, byTime, outboxes, written, timerBytes, other);
    }

    /** The events that wait on disk. Only a partition of entities has any. */
    public Feed feed() {
        return feed;
    }

    private PendingEffects afterFreeze(Acknowledgement change, EntryId entry) {
        if (change.written()) return withWritten(Freeze.POSITION, new EventId(entry, 0));
        if (written(Freeze.POSITION).isAfter(change.upTo())) return this;
        return new PendingEffects(
                byKey, byTime, outboxes, written.minus(Freeze.POSITION), timerBytes, feed);
    }

    /** See {@link Freeze}. */
    public boolean isFrozen() {
        return written.containsKey(Freeze.POSITION);
    }

    /** A late acknowledgement does not lower what was written. */
    public PendingEffects withWritten(String outbox, EventId upTo) {
        return new PendingEffects(
                byKey,
                byTime,
                outboxes,
                written.plus(outbox, written(outbox).max(upTo)),
                timerBytes,
                feed);
    }

    private PendingEffects withoutTimer(String key) {
        ScheduledTimer timer = byKey.get(key);
        return timer == null
                ? this
                : new PendingEffects(
                        byKey.minus(key),
                        byTime.minus(timer),
                        outboxes,
                        written,
                        timerBytes - timer.sizeBytes(),
                        feed);
    }

    /** See {@link EntryEffects#cancelledOwner}. The character after {@code #} is {@code $}. */
    private PendingEffects withoutTimersOf(String owner) {
        PendingEffects next = this;
        for (String key : byKey.subMap(owner + '#', owner + '$').keySet()) {
            if (key.lastIndexOf('#') == owner.length()) next = next.withoutTimer(key);
        }
        return next;
    }

    /** With other bytes for each published event, also if it is a dead letter. */
    public PendingEffects mapEvents(UnaryOperator<Payload> change) {
        PendingEffects next = this;
        for (var each : outboxes.entrySet()) {
            if (Envelope.holdsCommands(each.getKey())) continue;
            next = next.with(each.getKey(), each.getValue().map(change));
        }
        return next;
    }

    /** Replaces the timer with the same key. */
    public PendingEffects with(ScheduledTimer timer) {
        ScheduledTimer before = byKey.get(timer.key());
        TreePSet<ScheduledTimer> others = before == null ? byTime : byTime.minus(before);
        long bytes = before == null ? timerBytes + timer.sizeBytes() : timerBytes;
        return new PendingEffects(
                byKey.plus(timer.key(), timer), others.plus(timer), outboxes, written, bytes, feed);
    }

    public PendingEffects with(String outbox, OutboxEvent event) {
        return with(outbox, orNew(outbox).plus(event));
    }

    public PendingEffects with(String outbox, DeadLetter letter) {
        return with(outbox, orNew(outbox).plus(letter));
    }

    private OutboxQueue orNew(String name) {
        boolean received = name.equals(Envelope.HELD) || name.equals(Envelope.PARKED);
        return outboxes.getOrDefault(name, received ? OutboxQueue.INDEXED : OutboxQueue.EMPTY);
    }

    /** Equal effects that know the key of each parked message. Each is asked for only once. */
    public PendingEffects withParkedKeys(Function<Payload, Optional<String>> keyOf) {
        OutboxQueue parked = outbox(Envelope.PARKED);
        return parked.lacksKeys() ? with(Envelope.PARKED, parked.withKeys(keyOf)) : this;
    }

    private PendingEffects with(Sent sent, EventId id, long stampMillis, Metadata metadata) {
        Payload copy = Payload.wrap(sent.command().toByteArray());
        OutboxEvent message = new OutboxEvent(id, stampMillis, copy, sent.pair(), metadata);
        if (sent.failure().isEmpty()) return with(sent.outbox(), message);
        return with(
                sent.outbox(),
                new DeadLetter(message, id.entry(), stampMillis, sent.failure().get()));
    }

    private PendingEffects with(String name, OutboxQueue outbox) {
        return new PendingEffects(
                byKey, byTime, outboxes.plus(name, outbox), written, timerBytes, feed);
    }

    /** Those effects without the cancellations of timers that do not exist. */
    public EntryEffects effective(EntryEffects effects) {
        if (effects.cancelled().isEmpty()) return effects;
        return effects.cancelling(effects.cancelled().stream().filter(byKey::containsKey).toList());
    }

    /** In the order in which they fire. */
    public SortedSet<ScheduledTimer> timers() {
        return byTime;
    }

    public Optional<ScheduledTimer> timer(String key) {
        return Optional.ofNullable(byKey.get(key));
    }

    /** The sum of {@link ScheduledTimer#sizeBytes}. */
    public long timerBytes() {
        return timerBytes;
    }

    /** What the messages to all partitions take. */
    public long messageBytes() {
        long sum = 0;
        for (var each : outboxes.entrySet()) {
            if (Envelope.isToPartition(each.getKey())) sum += each.getValue().sizeBytes();
        }
        return sum;
    }

    public Optional<ScheduledTimer> nextTimer() {
        return byTime.isEmpty() ? Optional.empty() : Optional.of(byTime.first());
    }

    /** {@link Long#MAX_VALUE} without timers, and while they are frozen. */
    public long nextTimerMillis() {
        return byTime.isEmpty() || isFrozen() ? Long.MAX_VALUE : byTime.first().atMillis();
    }

    /** The outboxes that contain events or dead letters, by name. */
    public SortedMap<String, OutboxQueue> outboxes() {
        return outboxes;
    }

    public OutboxQueue outbox(String name) {
        return outboxes.getOrDefault(name, OutboxQueue.EMPTY);
    }

    /** The last event that each read model has stored, by outbox, also if the outbox is empty. */
    public SortedMap<String, EventId> written() {
        return written;
    }

    /** {@link EventId#ZERO} if no read model is known to have stored an event of that outbox. */
    public EventId written(String outbox) {
        return written.getOrDefault(outbox, EventId.ZERO);
    }

    public boolean isEmpty() {
        return byTime.isEmpty() && outboxes.isEmpty() && written.isEmpty() && feed.isEmpty();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof PendingEffects that
                && byKey.equals(that.byKey)
                && outboxes.equals(that.outboxes)
                && written.equals(that.written)
                && feed.equals(that.feed);
    }

    @Override
    public int hashCode() {
        return Objects.hash(byKey, outboxes, written, feed);
    }

    @Override
    public String toString() {
        return "timers "
                + byTime
                + ", outboxes "
                + outboxes
                + ", written "
                + written
                + (feed.isEmpty() ? "" : ", " + feed);
    }
}
