package io.ringfence.protocol.effects;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Rejection;
import java.util.Collection;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/**
 * The unacknowledged events of one outbox in the order of the log, and its dead letters. Immutable.
 */
public final class OutboxQueue {
    public static final OutboxQueue EMPTY =
            new OutboxQueue(TreePMap.empty(), TreePMap.empty(), TreePMap.empty(), 0);

    private static final long RETRY_MILLIS = 250;

    /** The start of a reason, so that it passes through the nodes of earlier builds. */
    private static final String SUBJECT = "the outbox ";

    private final TreePMap<EventId, OutboxEvent> events;
    private final TreePMap<EventId, DeadLetter> dead;

    /** The waiting events that are held messages, by key. */
    private final TreePMap<String, TreePSet<EventId>> held;

    private final long sizeBytes;

    private OutboxQueue(
            TreePMap<EventId, OutboxEvent> events,
            TreePMap<EventId, DeadLetter> dead,
            TreePMap<String, TreePSet<EventId>> held,
            long sizeBytes) {
        this.events = events;
        this.dead = dead;
        this.held = held;
        this.sizeBytes = sizeBytes;
    }

    /** The rejection of a decision for which that outbox has no room until it delivers events. */
    public static Rejection overloaded(String outbox, String why) {
        return new Rejection.Overloaded(RETRY_MILLIS, SUBJECT + outbox + why, false);
    }

    /** Whether the rejection is that of {@link #overloaded}. */
    public static boolean isCauseOf(Rejection rejection) {
        return rejection instanceof Rejection.Overloaded && rejection.reason().startsWith(SUBJECT);
    }

    /** With other bytes for each event and dead letter. */
    OutboxQueue map(UnaryOperator<Payload> change) {
        OutboxQueue next = EMPTY;
        for (OutboxEvent each : events()) next = next.plus(each.with(change.apply(each.event())));
        for (DeadLetter each : deadLetters()) {
            OutboxEvent event = each.event().with(change.apply(each.event().event()));
            next = next.plus(new DeadLetter(event, each.entry(), each.stampMillis(), each.cause()));
        }
        return next;
    }

    OutboxQueue plus(OutboxEvent event) {
        String key = Envelope.heldFor(event.metadata()).orElse(null);
        return new OutboxQueue(
                events.plus(event.id(), event),
                dead,
                key == null ? held : held.plus(key, heldIds(key).plus(event.id())),
                sizeBytes + event.sizeBytes());
    }

    OutboxQueue plus(DeadLetter letter) {
        long bytes = sizeBytes + letter.sizeBytes();
        return new OutboxQueue(events, dead.plus(letter.event().id(), letter), held, bytes);
    }

    private OutboxQueue minus(OutboxEvent event) {
        long bytes = sizeBytes - event.sizeBytes();
        return new OutboxQueue(events.minus(event.id()), dead, unindexed(held, event), bytes);
    }

    private OutboxQueue minus(DeadLetter letter) {
        return new OutboxQueue(
                events, dead.minus(letter.event().id()), held, sizeBytes - letter.sizeBytes());
    }

    private static TreePMap<String, TreePSet<EventId>> unindexed(
            TreePMap<String, TreePSet<EventId>> index, OutboxEvent event) {
        String key = index.isEmpty() ? null : Envelope.heldFor(event.metadata()).orElse(null);
        if (key == null) return index;
        TreePSet<EventId> left = index.get(key).minus(event.id());
        return left.isEmpty() ? index.minus(key) : index.plus(key, left);
    }

    /** Without the waiting events up to and including that one. */
    public OutboxQueue after(EventId last) {
        long bytes = sizeBytes;
        TreePMap<String, TreePSet<EventId>> index = held;
        for (OutboxEvent each : events.headMap(last, true).values()) {
            bytes -= each.sizeBytes();
            index = unindexed(index, each);
        }
        return new OutboxQueue(events.tailMap(last, false), dead, index, bytes);
    }

    /** The outbox after an entry with that acknowledgement. */
    OutboxQueue after(Acknowledgement a, EntryId entry, long stampMillis) {
        return switch (a.kind()) {
            case UP_TO -> after(a.upTo());
            case ONE -> get(a.upTo()).map(this::minus).orElse(this);
            case DEAD ->
                    get(a.upTo())
                            .map(
                                    e ->
                                            minus(e).plus(
                                                            new DeadLetter(
                                                                    e.first(),
                                                                    entry,
                                                                    stampMillis,
                                                                    a.cause())))
                            .orElse(this);
            case RETRY, RETRY_ALL -> retried(selectedBy(a), entry, stampMillis);
            case DROP, DROP_ALL -> without(selectedBy(a));
        };
    }

    private List<DeadLetter> selectedBy(Acknowledgement a) {
        if (a.kind() == Acknowledgement.Kind.RETRY || a.kind() == Acknowledgement.Kind.DROP) {
            return deadLetter(a.upTo()).stream().toList();
        }
        EntryId last = a.upTo().entry();
        return dead.values().stream().filter(each -> each.entry().compareTo(last) <= 0).toList();
    }

    private OutboxQueue without(List<DeadLetter> letters) {
        OutboxQueue next = this;
        for (DeadLetter each : letters) next = next.minus(each);
        return next;
    }

    /** The entry of a retry has no events of its own, so its positions are free. */
    private OutboxQueue retried(List<DeadLetter> letters, EntryId entry, long stampMillis) {
        OutboxQueue next = without(letters);
        for (int i = 0; i < letters.size(); i++) {
            next = next.plus(letters.get(i).event().at(new EventId(entry, i), stampMillis));
        }
        return next;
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

    public Optional<OutboxEvent> newest() {
        return events.isEmpty() ? Optional.empty() : Optional.of(events.lastEntry().getValue());
    }

    public Collection<OutboxEvent> events() {
        return events.values();
    }

    public Collection<OutboxEvent> eventsAfter(EventId last) {
        return events.tailMap(last, false).values();
    }

    /** The keys that have held messages; empty unless this is {@link Envelope#HELD}. */
    public NavigableSet<String> heldKeys() {
        return held.navigableKeySet();
    }

    /** The next held messages of that key, in order. */
    public List<OutboxEvent> heldAfter(String key, EventId last, int countMax) {
        return heldIds(key).tailSet(last, false).stream().limit(countMax).map(events::get).toList();
    }

    /** Whether that message is held, and so is an earlier one with its key. */
    public boolean isBehindHeld(EventId id) {
        return !held.isEmpty()
                && get(id).flatMap(message -> Envelope.heldFor(message.metadata()))
                        .filter(key -> id.isAfter(heldIds(key).first()))
                        .isPresent();
    }

    private TreePSet<EventId> heldIds(String key) {
        return held.getOrDefault(key, TreePSet.empty());
    }

    /** In the order in which they were published. */
    public Collection<DeadLetter> deadLetters() {
        return dead.values();
    }

    public Optional<DeadLetter> deadLetter(EventId id) {
        return Optional.ofNullable(dead.get(id));
    }

    public Optional<DeadLetter> deadLetterAfter(EventId id) {
        return Optional.ofNullable(dead.higherKey(id)).map(dead::get);
    }

    /** Whether it has neither waiting events nor dead letters. */
    public boolean isEmpty() {
        return events.isEmpty() && dead.isEmpty();
    }

    /** The number of waiting events. */
    public int size() {
        return events.size();
    }

    /** Includes the dead letters. */
    public long sizeBytes() {
        return sizeBytes;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof OutboxQueue that
                && events.equals(that.events)
                && dead.equals(that.dead);
    }

    @Override
    public int hashCode() {
        return Objects.hash(events, dead);
    }

    @Override
    public String toString() {
        return events.keySet() + (dead.isEmpty() ? "" : " dead " + dead.keySet());
    }
}
