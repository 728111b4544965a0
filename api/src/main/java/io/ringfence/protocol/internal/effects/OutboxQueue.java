package io.ringfence.protocol.internal.effects;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Rejection;
import java.util.Collection;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.pcollections.TreePMap;

/**
 * The unacknowledged events of one outbox in the order of the log, and its dead letters. Immutable.
 */
public final class OutboxQueue {
    public static final OutboxQueue EMPTY =
            new OutboxQueue(TreePMap.empty(), TreePMap.empty(), Optional.empty(), 0);

    /** The start of {@link Envelope#HELD} and {@link Envelope#PARKED}. */
    static final OutboxQueue INDEXED =
            new OutboxQueue(TreePMap.empty(), TreePMap.empty(), Optional.of(MessageIndex.EMPTY), 0);

    private static final long RETRY_MILLIS = 250;

    /** The start of a reason, so that it passes through the nodes of earlier builds. */
    private static final String SUBJECT = "the outbox ";

    private final TreePMap<EventId, OutboxEvent> events;
    private final TreePMap<EventId, DeadLetter> dead;

    /** Present for received messages. */
    private final Optional<MessageIndex> index;

    private final long sizeBytes;

    private OutboxQueue(
            TreePMap<EventId, OutboxEvent> events,
            TreePMap<EventId, DeadLetter> dead,
            Optional<MessageIndex> index,
            long sizeBytes) {
        this.events = events;
        this.dead = dead;
        this.index = index;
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
        return new OutboxQueue(
                events.plus(event.id(), event),
                dead,
                index.map(all -> all.plus(event)),
                sizeBytes + event.sizeBytes());
    }

    /** An event and its repetition share a dead letter, which keeps the right to a command. */
    OutboxQueue plus(DeadLetter letter) {
        DeadLetter known = dead.get(letter.event().id());
        if (known != null) return letter.event().isRepeated() ? this : minus(known).plus(letter);
        return new OutboxQueue(
                events,
                dead.plus(letter.event().id(), letter),
                index.map(all -> all.plus(letter.event())),
                sizeBytes + letter.sizeBytes());
    }

    private OutboxQueue minus(OutboxEvent event) {
        return new OutboxQueue(
                events.minus(event.id()),
                dead,
                index.map(all -> all.minus(event)),
                sizeBytes - event.sizeBytes());
    }

    private OutboxQueue minus(DeadLetter letter) {
        return new OutboxQueue(
                events,
                dead.minus(letter.event().id()),
                index.map(all -> all.minus(letter.event())),
                sizeBytes - letter.sizeBytes());
    }

    /** Without the waiting events up to and including that one. */
    public OutboxQueue after(EventId last) {
        long bytes = sizeBytes;
        Optional<MessageIndex> left = index;
        for (OutboxEvent each : events.headMap(last, true).values()) {
            bytes -= each.sizeBytes();
            if (left.isPresent()) left = Optional.of(left.get().minus(each));
        }
        return new OutboxQueue(events.tailMap(last, false), dead, left, bytes);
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
            case TAKE -> taking(a.detail().events());
            case REMOVE -> EMPTY;
            case REWIND, ERASE -> this;
        };
    }

    /** An event that a rewind repeats may still be here. */
    private OutboxQueue taking(List<OutboxEvent> taken) {
        OutboxQueue next = this;
        for (OutboxEvent each : taken) {
            if (contains(each.id())) continue;
            // A slice would keep the bytes of its entry in the heap.
            next = next.plus(each.with(Payload.wrap(each.event().toByteArray())));
        }
        return next;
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

    /** The keys that have held messages; only for {@link Envelope#HELD}. */
    public NavigableSet<String> heldKeys() {
        return messages().byKey().navigableKeySet();
    }

    /** The later held messages of that key, in order. */
    public Iterable<OutboxEvent> heldAfter(String key, EventId last) {
        return () -> messages().of(key).tailSet(last, false).stream().map(events::get).iterator();
    }

    /** The key of one of these received messages, if that is known. */
    public Optional<String> keyOf(OutboxEvent message) {
        return messages().keyOf(message);
    }

    /** The first of these received messages that one with that key and pair has to follow. */
    public Optional<EventId> firstOf(Optional<String> key, long pair) {
        return messages().first(key, pair);
    }

    boolean lacksKeys() {
        return !messages().unread().isEmpty();
    }

    OutboxQueue withKeys(Function<Payload, Optional<String>> keyOf) {
        return new OutboxQueue(events, dead, index.map(all -> all.read(keyOf)), sizeBytes);
    }

    private MessageIndex messages() {
        return index.orElse(MessageIndex.EMPTY);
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
