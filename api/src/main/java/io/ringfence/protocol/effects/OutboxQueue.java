package io.ringfence.protocol.effects;

import java.util.Collection;
import java.util.Optional;
import org.pcollections.TreePMap;

/** The unacknowledged events of one outbox, in the order of the log. Immutable. */
public final class OutboxQueue {
    public static final OutboxQueue EMPTY = new OutboxQueue(TreePMap.empty(), 0);

    private final TreePMap<EventId, OutboxEvent> events;
    private final long sizeBytes;

    private OutboxQueue(TreePMap<EventId, OutboxEvent> events, long sizeBytes) {
        this.events = events;
        this.sizeBytes = sizeBytes;
    }

    OutboxQueue plus(OutboxEvent event) {
        return new OutboxQueue(events.plus(event.id(), event), sizeBytes + event.sizeBytes());
    }

    /** The events that follow that one. */
    public OutboxQueue after(EventId last) {
        long bytes = sizeBytes;
        for (OutboxEvent each : events.headMap(last, true).values()) bytes -= each.sizeBytes();
        return new OutboxQueue(events.tailMap(last, false), bytes);
    }

    public boolean contains(EventId id) {
        return events.containsKey(id);
    }

    public Optional<OutboxEvent> get(EventId id) {
        return Optional.ofNullable(events.get(id));
    }

    public Optional<OutboxEvent> oldest() {
        return events.isEmpty() ? Optional.empty() : Optional.of(events.firstEntry().getValue());
    }

    public Collection<OutboxEvent> events() {
        return events.values();
    }

    public int size() {
        return events.size();
    }

    public long sizeBytes() {
        return sizeBytes;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof OutboxQueue that && events.equals(that.events);
    }

    @Override
    public int hashCode() {
        return events.hashCode();
    }

    @Override
    public String toString() {
        return events.keySet().toString();
    }
}
