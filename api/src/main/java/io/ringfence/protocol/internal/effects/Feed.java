package io.ringfence.protocol.internal.effects;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.pcollections.TreePMap;

/**
 * The streams of a partition of entities, and the positions of their consumers (ADR 0092). It holds
 * no record. A stream exists while it has a consumer, and keeps the records that one of them has
 * not passed. Derived from the log alone. Immutable.
 */
public final class Feed {
    public static final Feed NONE =
            of(List.of(), TreePMap.<String, FeedConsumer>empty(), 0, Index.ZERO);

    /** From this many consumers on, a new one replaces the outboxes that have become empty. */
    private static final int CONSUMERS_KEPT_MAX = 256;

    /** In the order of their numbers. */
    private final List<FeedStream> streams;

    private final List<String> streamNames;
    private final TreePMap<String, FeedConsumer> consumers;
    private final int nextNumber;
    private final Index erasedAt;
    private final SortedMap<String, EventId> absent;

    /** The highest position of a consumer. A stream with a later record has no drained consumer. */
    private final EventId furthest;

    private Feed(
            List<FeedStream> streams,
            List<String> streamNames,
            TreePMap<String, FeedConsumer> consumers,
            int nextNumber,
            Index erasedAt,
            SortedMap<String, EventId> absent) {
        this(
                streams,
                streamNames,
                consumers,
                nextNumber,
                erasedAt,
                absent,
                consumers.values().stream()
                        .map(FeedConsumer::position)
                        .reduce(EventId.ZERO, EventId::max));
    }

    private Feed(
            List<FeedStream> streams,
            List<String> streamNames,
            TreePMap<String, FeedConsumer> consumers,
            int nextNumber,
            Index erasedAt,
            SortedMap<String, EventId> absent,
            EventId furthest) {
        this.furthest = furthest;
        this.absent = absent;
        this.streams = streams;
        this.streamNames = streamNames;
        this.consumers = consumers;
        this.nextNumber = nextNumber;
        this.erasedAt = erasedAt;
    }

    public static Feed of(
            List<FeedStream> streams,
            Map<String, FeedConsumer> consumers,
            int nextNumber,
            Index erasedAt) {
        List<FeedStream> sorted =
                streams.stream().sorted(Comparator.comparingInt(FeedStream::number)).toList();
        List<String> names = sorted.stream().map(FeedStream::name).toList();
        return new Feed(
                sorted, names, TreePMap.from(consumers), nextNumber, erasedAt, TreePMap.empty());
    }

    /** See {@link #absent}. */
    public Feed withAbsent(Map<String, EventId> names) {
        return new Feed(
                streams, streamNames, consumers, nextNumber, erasedAt, TreePMap.from(names));
    }

    /** A name that was not absent before may be in all records so far. */
    private Feed lackingFromNow(List<String> names) {
        EventId last = streams.stream().map(FeedStream::last).reduce(EventId.ZERO, EventId::max);
        Map<String, EventId> since = new TreeMap<>();
        for (String name : names) since.put(name, absent.getOrDefault(name, last));
        return withAbsent(since);
    }

    /** The feed after the change of that entry. */
    public Feed after(EntryId entry, FeedChange change) {
        Feed next = subscribed(entry, change.subscribed());
        if (change.absent().isPresent()) next = next.lackingFromNow(change.absent().get());
        for (int i = 0; i < change.appended().size(); i++) {
            next = next.appended(entry, change.appended().get(i));
        }
        return next;
    }

    /** Those subscriptions that would add a consumer or a stream, or lengthen a retention. */
    public List<Subscription> lacking(List<Subscription> declared) {
        return declared.stream().filter(this::lacks).toList();
    }

    public boolean lacks(Subscription wanted) {
        FeedConsumer known = consumers.get(wanted.consumer());
        return known == null
                || known.retentionMillis() < wanted.retentionMillis()
                || !known.streams().containsAll(wanted.streams());
    }

    /** The feed that the records of that entry are appended to. */
    public Feed subscribed(EntryId entry, List<Subscription> all) {
        if (all.isEmpty()) return this;
        Feed next = consumers.size() < CONSUMERS_KEPT_MAX ? this : withoutEmptyOutboxes();
        for (Subscription each : all) next = next.subscribed(EventId.before(entry), each);
        return next;
    }

    private Feed subscribed(EventId now, Subscription wanted) {
        List<FeedStream> more = new ArrayList<>(streams);
        int number = nextNumber;
        for (String name : wanted.streams()) {
            if (!streamNames.contains(name)) {
                more.add(new FeedStream(name, number++, now, now, 0, 0));
            }
        }
        EventId start = wanted.fromOldest() ? EventId.ZERO : now;
        FeedConsumer known =
                consumers.getOrDefault(
                        wanted.consumer(),
                        new FeedConsumer(
                                List.of(), start, Index.ZERO, EntryId.ZERO, EventId.ZERO, 0));
        FeedConsumer next =
                new FeedConsumer(
                        Stream.concat(known.streams().stream(), wanted.streams().stream())
                                .distinct()
                                .sorted()
                                .toList(),
                        isDrained(known) && !known.streams().isEmpty() ? now : known.position(),
                        Index.ZERO,
                        known.rewound(),
                        known.repeatsUpTo(),
                        wanted.retentionMillis());
        return of(more, consumers.plus(wanted.consumer(), next), number, erasedAt)
                .withAbsent(absent);
    }

    private Feed withoutEmptyOutboxes() {
        Feed next = this;
        for (var each : consumers.entrySet()) {
            FeedConsumer consumer = each.getValue();
            if (consumer.isPublishedOnly() && isDrained(consumer)) {
                next = next.without(each.getKey());
            }
        }
        return next;
    }

    private Feed appended(EntryId entry, FeedChange.Append append) {
        FeedStream[] all = streams.toArray(FeedStream[]::new);
        int at = 0;
        while (all[at].number() != append.stream()) at++;
        FeedStream before = all[at];
        TreePMap<String, FeedConsumer> woken =
                before.hasAfter(furthest) ? consumers : woken(before, entry);
        all[at] =
                new FeedStream(
                        before.name(),
                        before.number(),
                        before.floor(),
                        new EventId(entry, append.records() - 1),
                        append.ordinal() + append.records(),
                        append.offset() + append.bytes());
        return new Feed(List.of(all), streamNames, woken, nextNumber, erasedAt, absent, furthest);
    }

    /** The consumers after that entry has appended to the stream. */
    private TreePMap<String, FeedConsumer> woken(FeedStream before, EntryId entry) {
        TreePMap<String, FeedConsumer> woken = consumers;
        for (var each : consumers.entrySet()) {
            FeedConsumer consumer = each.getValue();
            if (consumer.streams().contains(before.name()) && isDrained(consumer)) {
                Index previous = EventId.before(entry).entry().index();
                woken = woken.plus(each.getKey(), consumer.idleUpTo(previous));
            }
        }
        return woken;
    }

    /** The feed after an entry with that acknowledgement. */
    Feed after(EntryId entry, Acknowledgement a) {
        if (a.kind() == Acknowledgement.Kind.ERASE) {
            return new Feed(streams, streamNames, consumers, nextNumber, entry.index(), absent);
        }
        FeedConsumer consumer = consumers.get(a.outbox());
        if (consumer == null) return this;
        return switch (a.kind()) {
            case UP_TO, TAKE -> with(a.outbox(), consumer.at(a.upTo()));
            case REWIND -> with(a.outbox(), consumer.rewound(a.upTo(), entry));
            case REMOVE -> without(a.outbox());
            default -> this;
        };
    }

    private Feed with(String name, FeedConsumer consumer) {
        TreePMap<String, FeedConsumer> all = consumers.plus(name, consumer);
        return new Feed(needed(all), streamNames, all, nextNumber, erasedAt, absent);
    }

    private Feed without(String name) {
        TreePMap<String, FeedConsumer> others = consumers.minus(name);
        return of(needed(others), others, nextNumber, erasedAt).withAbsent(absent);
    }

    /** The streams that those consumers read, without the records that all of them have passed. */
    private List<FeedStream> needed(Map<String, FeedConsumer> all) {
        List<FeedStream> needed = new ArrayList<>();
        for (FeedStream stream : streams) {
            all.values().stream()
                    .filter(consumer -> consumer.streams().contains(stream.name()))
                    .map(FeedConsumer::position)
                    .min(Comparator.naturalOrder())
                    .ifPresent(slowest -> needed.add(stream.droppingUpTo(slowest)));
        }
        return List.copyOf(needed);
    }

    /** Whether the consumer has passed all records of its streams. */
    public boolean isDrained(FeedConsumer consumer) {
        return !hasAfter(consumer, consumer.position());
    }

    /** Whether a record of the consumer's streams follows that id. It may have been erased. */
    public boolean hasAfter(FeedConsumer consumer, EventId id) {
        for (int i = 0; i < streams.size(); i++) {
            FeedStream stream = streams.get(i);
            if (stream.hasAfter(id) && consumer.streams().contains(stream.name())) return true;
        }
        return false;
    }

    /** The id of the newest record of the consumer's streams. */
    public EventId last(FeedConsumer consumer) {
        return streamsOf(consumer).stream()
                .map(FeedStream::last)
                .reduce(EventId.ZERO, EventId::max);
    }

    public List<FeedStream> streams() {
        return streams;
    }

    public List<FeedStream> streamsOf(FeedConsumer consumer) {
        return streams.stream().filter(each -> consumer.streams().contains(each.name())).toList();
    }

    /** The same instance as long as no subscription and no removal changes the feed. */
    public List<String> streamNames() {
        return streamNames;
    }

    public Optional<FeedStream> stream(String name) {
        int at = streamNames.indexOf(name);
        return at < 0 ? Optional.empty() : Optional.of(streams.get(at));
    }

    public SortedMap<String, FeedConsumer> consumers() {
        return consumers;
    }

    public Optional<FeedConsumer> consumer(String name) {
        return Optional.ofNullable(consumers.get(name));
    }

    /** The {@link FeedStream#number} of the next new stream. */
    public int nextNumber() {
        return nextNumber;
    }

    /** The last entry that has erased records; zero without one. */
    public Index erasedAt() {
        return erasedAt;
    }

    /** For some retired names, an id after which no record contains the name (ADR 0072). */
    public SortedMap<String, EventId> absent() {
        return absent;
    }

    /** Whether the partition has never had a consumer. */
    public boolean isEmpty() {
        return nextNumber == 0 && consumers.isEmpty() && erasedAt.equals(Index.ZERO);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Feed that
                && streams.equals(that.streams)
                && consumers.equals(that.consumers)
                && nextNumber == that.nextNumber
                && erasedAt.equals(that.erasedAt)
                && absent.equals(that.absent);
    }

    @Override
    public int hashCode() {
        return Objects.hash(streams, consumers, nextNumber, erasedAt, absent);
    }

    @Override
    public String toString() {
        return "streams " + streams + ", consumers " + consumers;
    }
}
