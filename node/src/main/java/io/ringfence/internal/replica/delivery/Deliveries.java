package io.ringfence.internal.replica.delivery;

import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.effects.Acknowledgement;
import io.ringfence.protocol.internal.effects.EventId;
import io.ringfence.protocol.internal.effects.Metadata;
import io.ringfence.protocol.internal.effects.OutboxEvent;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The waiting events of one outbox, and which of them may be attempted next. Only the oldest event
 * of each key may. For one thread.
 */
final class Deliveries {
    /** One event on its way. Equal only to itself. */
    static final class Delivery {
        final OutboxEvent event;
        private final Object key;
        int failures;

        /** Whether it has failed, or its result has had to wait. */
        private boolean heldUp;

        /** Present once the handler has returned or is given up. */
        Optional<Acknowledgement> acknowledgement = Optional.empty();

        Optional<Payload> command = Optional.empty();

        private long heldBytes;
        private long dueNanos;
        private boolean busy;

        private Delivery(OutboxEvent event, Object key) {
            this.event = event;
            this.key = key;
        }

        EventId id() {
            return event.id();
        }
    }

    private final NavigableMap<EventId, Delivery> all = new TreeMap<>();
    private final Map<Object, Deque<Delivery>> byKey = new HashMap<>();
    private final TreeSet<Delivery> ready = new TreeSet<>(Comparator.comparing(Delivery::id));
    private final TreeSet<Delivery> paused =
            new TreeSet<>(
                    Comparator.<Delivery>comparingLong(each -> each.dueNanos)
                            .thenComparing(Delivery::id));
    private int failing;
    private long heldBytes;

    /** The events of one key are delivered in the order in which they are added. */
    void add(OutboxEvent event, Object key) {
        Delivery delivery = new Delivery(event, key);
        all.put(event.id(), delivery);
        Deque<Delivery> line = byKey.computeIfAbsent(key, any -> new ArrayDeque<>(1));
        if (line.isEmpty()) ready.add(delivery);
        line.add(delivery);
    }

    /**
     * A result that is due again, or else the oldest delivery that is due. It is busy until it is
     * paused or removed.
     *
     * @param mayCall false to take only a result
     */
    Optional<Delivery> take(long nowNanos, boolean mayCall) {
        Delivery next = null;
        while (next == null && nextDueNanos() <= nowNanos) {
            Delivery due = paused.pollFirst();
            if (due.acknowledgement.isPresent()) next = due;
            else ready.add(due);
        }
        if (next == null && mayCall) next = ready.pollFirst();
        if (next != null) next.busy = true;
        return Optional.ofNullable(next);
    }

    int size() {
        return all.size();
    }

    /** Whether an event waits only for a caller. */
    boolean hasReady() {
        return !ready.isEmpty();
    }

    /** Keeps the result of a call until its delivery is removed, in place of an earlier one. */
    void hold(Delivery delivery, Acknowledgement what, Optional<Payload> command) {
        delivery.acknowledgement = Optional.of(what);
        delivery.command = command;
        heldBytes -= delivery.heldBytes;
        delivery.heldBytes =
                command.map(bytes -> OutboxEvent.sizeBytes(bytes, Metadata.NONE))
                        .orElse(2L * what.cause().error().length());
        heldBytes += delivery.heldBytes;
    }

    /** The size of the results that are not committed yet. */
    long heldBytes() {
        return heldBytes;
    }

    void holdUp(Delivery delivery) {
        if (!delivery.heldUp) failing++;
        delivery.heldUp = true;
    }

    /** Whether an event waits that was held up. */
    boolean isFailing() {
        return failing > 0;
    }

    void pause(Delivery delivery, long dueNanos) {
        delivery.busy = false;
        delivery.dueNanos = dueNanos;
        paused.add(delivery);
    }

    /** {@link Long#MAX_VALUE} if no delivery is paused. */
    long nextDueNanos() {
        return paused.isEmpty() ? Long.MAX_VALUE : paused.first().dueNanos;
    }

    /** The event has left the outbox, so the next one with its key may follow. */
    void remove(Delivery delivery) {
        all.remove(delivery.id());
        ready.remove(delivery);
        paused.remove(delivery);
        if (delivery.heldUp) failing--;
        heldBytes -= delivery.heldBytes;
        Deque<Delivery> line = byKey.get(delivery.key);
        boolean first = line.getFirst().equals(delivery);
        line.remove(delivery);
        if (line.isEmpty()) byKey.remove(delivery.key);
        else if (first) ready.add(line.getFirst());
    }

    /** Removes the events that an operator has skipped, except for those that are busy. */
    void removeBefore(Optional<EventId> oldest) {
        Collection<Delivery> gone = oldest.map(all::headMap).orElse(all).values();
        gone.stream().filter(each -> !each.busy).toList().forEach(this::remove);
    }
}
