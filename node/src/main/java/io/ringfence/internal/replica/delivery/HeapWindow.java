package io.ringfence.internal.replica.delivery;

import io.ringfence.api.Outcome;
import io.ringfence.internal.replica.config.Settings;
import io.ringfence.internal.replica.context.GroupContext;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.effects.Acknowledgement;
import io.ringfence.protocol.internal.effects.Backoff;
import io.ringfence.protocol.internal.effects.EventId;
import io.ringfence.protocol.internal.effects.FeedConsumer;
import io.ringfence.protocol.internal.effects.OutboxEvent;
import io.ringfence.protocol.internal.effects.OutboxQueue;
import io.ringfence.protocol.internal.effects.PendingEffects;
import io.ringfence.protocol.internal.effects.StateUnavailable;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * The events of an outbox with a policy that are in the heap. It takes them from the feed, and says
 * which are new to the delivery. For the thread of one run, until a rewind.
 */
final class HeapWindow {
    /** One entry takes at most so many events. */
    static final int TAKEN_MAX = 512;

    /** One entry passes at most so many events, including those of other types. */
    private static final int READ_MAX = 8_192;

    private final GroupContext shared;
    private final String outbox;
    private final DeliveryRun run;
    private final WaitingEvents waiting;
    private final Predicate<OutboxEvent> isOwn;

    /** All events up to this one were offered. No earlier one can enter the heap. */
    private EventId offered = EventId.ZERO;

    /** The offered events that the position has not passed, such as retried dead letters. */
    private final NavigableSet<EventId> early = new TreeSet<>();

    /** Where the last request moves the position to; zero if that request has failed. */
    private EventId taken = EventId.ZERO;

    private boolean taking;
    private long retryNanos = System.nanoTime();
    private int unreadable;
    private String whyUnreadable = "";

    /**
     * @param isOwn false for an event that the handler does not take
     */
    HeapWindow(
            GroupContext shared,
            String outbox,
            DeliveryRun run,
            WaitingEvents waiting,
            Predicate<OutboxEvent> isOwn) {
        this.shared = shared;
        this.outbox = outbox;
        this.run = run;
        this.waiting = waiting;
        this.isOwn = isOwn;
    }

    /**
     * Offers each event in the heap once. An event from before a rewind waits until the earlier
     * events were taken again, so that its entity's order is kept.
     *
     * @param adding returns false to get the event and the later ones at the next call
     */
    void offer(PendingEffects now, Predicate<OutboxEvent> adding) {
        OutboxQueue queue = now.outbox(outbox);
        Optional<FeedConsumer> behind = behind(now);
        for (OutboxEvent each : queue.eventsAfter(offered)) {
            if (behind.filter(c -> each.id().isAfter(c.position())).isPresent()) break;
            if (!early.contains(each.id()) && !adding.test(each)) return;
            offered = each.id();
        }
        early.headSet(offered, true).clear();
        if (behind.isEmpty()) return;
        EventId from = offered.max(behind.get().position()).max(behind.get().repeatsUpTo());
        for (OutboxEvent each :
                queue.eventsAfter(early.isEmpty() ? from : from.max(early.last()))) {
            if (!adding.test(each)) return;
            early.add(each.id());
        }
    }

    /** The consumer, if records wait for it in the feed. */
    private Optional<FeedConsumer> behind(PendingEffects now) {
        return now.feed().consumer(outbox).filter(c -> !now.feed().isDrained(c));
    }

    /** Whether records wait in the feed, and no earlier request is still to take effect. */
    boolean mayTake(PendingEffects now) {
        return !taking
                && behind(now).filter(c -> !taken.isAfter(c.position())).isPresent()
                && !isPaused();
    }

    /** Whether the last attempt has failed a moment ago. */
    boolean isPaused() {
        return System.nanoTime() - retryNanos < 0;
    }

    /** Events that wait for a rewound position do not count, or they could wait for ever. */
    long roomBytes(PendingEffects now) {
        OutboxQueue queue = now.outbox(outbox);
        long room = shared.effects().limits().limit(now, outbox) - queue.sizeBytes();
        Optional<FeedConsumer> behind = behind(now);
        if (room > 0 || behind.isEmpty()) return room;
        for (OutboxEvent each : queue.eventsAfter(behind.get().position())) {
            if (each.id().isAfter(behind.get().repeatsUpTo())) break;
            room += each.sizeBytes();
        }
        return room;
    }

    /** Requests the next events from the feed, if the heap has room. */
    void take() throws InterruptedException {
        Backlog backlog = waiting.read();
        long room = roomBytes(backlog.effects());
        if (!waiting.isCurrent(backlog) || !mayTake(backlog.effects()) || room <= 0) return;
        try {
            Acknowledgement request = next(backlog, room);
            unreadable = 0;
            taking = true;
            taken = request.upTo();
            run.then(run.acknowledge(request, Optional.empty()), this::sent);
        } catch (StateUnavailable e) {
            whyUnreadable = e.getMessage();
            pause(Backoff.DEFAULT.millisAfter(++unreadable));
        }
    }

    /** The first event may exceed the room. An entry with only that event fits into a frame. */
    private Acknowledgement next(Backlog backlog, long roomBytes) {
        long left = Math.min(roomBytes, shared.settings().leader().commandBytesMax());
        long readBytes = 0;
        List<OutboxEvent> own = new ArrayList<>();
        Iterator<OutboxEvent> events = backlog.inFeedAfter(EventId.ZERO);
        EventId upTo = events.hasNext() ? EventId.ZERO : backlog.lastInFeed();
        for (int read = 0;
                read < READ_MAX
                        && own.size() < TAKEN_MAX
                        && readBytes < WaitingEvents.READ_BYTES_MAX
                        && events.hasNext();
                read++) {
            OutboxEvent event = events.next();
            if (isOwn.test(event)) {
                left -= event.sizeBytes();
                if (left < 0 && !own.isEmpty()) break;
                own.add(event);
            }
            readBytes += event.event().size();
            upTo = event.id();
        }
        return waiting.untilRewind(
                Acknowledgement.of(Acknowledgement.Kind.TAKE, outbox, upTo), own);
    }

    private void sent(Outcome<Payload> outcome) {
        taking = false;
        if (waiting.isDone(outcome)) return;
        taken = EventId.ZERO;
        pause(Backoff.DEFAULT.firstMillis());
    }

    private void pause(long millis) {
        retryNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    }

    /** Why the records in the feed cannot be taken. A snapshot may cause one failure to read. */
    Optional<String> whyBlocked(PendingEffects now) {
        if (behind(now).isEmpty()) return Optional.empty();
        if (unreadable > 1) return Optional.of("the later events cannot be read: " + whyUnreadable);
        if (roomBytes(now) > 0) return Optional.empty();
        OutboxQueue queue = now.outbox(outbox);
        return Optional.of(
                ("the later events wait on disk, because %s held-up events and %s dead letters take"
                     + " %s bytes of heap, and the limit is %s bytes. Retry or drop the dead"
                     + " letters, skip events, or raise ringfence.outbox.size or %s")
                        .formatted(
                                queue.size(),
                                queue.deadLetters().size(),
                                queue.sizeBytes(),
                                shared.effects().limits().limit(now, outbox),
                                Settings.BUDGET));
    }
}
