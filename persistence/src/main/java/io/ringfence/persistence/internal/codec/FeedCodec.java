package io.ringfence.persistence.internal.codec;

import static io.ringfence.persistence.internal.codec.ValueCodec.entryId;
import static io.ringfence.persistence.internal.codec.ValueCodec.proto;
import static io.ringfence.persistence.internal.codec.ValueCodec.require;

import io.ringfence.persistence.proto.Proto;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.internal.effects.EventId;
import io.ringfence.protocol.internal.effects.Feed;
import io.ringfence.protocol.internal.effects.FeedChange;
import io.ringfence.protocol.internal.effects.FeedConsumer;
import io.ringfence.protocol.internal.effects.FeedStream;
import io.ringfence.protocol.internal.effects.Subscription;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The feed as a part of an entry, and of a snapshot's head. */
final class FeedCodec {
    private FeedCodec() {}

    static Proto.FeedChange record(FeedChange change) {
        Proto.FeedChange.Builder record = Proto.FeedChange.newBuilder();
        if (!change.appended().isEmpty()) record.setOrigin(change.origin());
        for (FeedChange.Append each : change.appended()) {
            record.addAppendedBuilder()
                    .setStream(each.stream())
                    .setOrdinal(each.ordinal())
                    .setOffset(each.offset())
                    .setRecords(each.records())
                    .setBytes(each.bytes());
        }
        for (Subscription each : change.subscribed()) {
            record.addSubscribedBuilder()
                    .setConsumer(each.consumer())
                    .addAllStreams(each.streams())
                    .setFromOldest(each.fromOldest())
                    .setRetentionMillis(each.retentionMillis());
        }
        change.absent()
                .ifPresent(
                        names ->
                                record.setAbsent(
                                        Proto.AbsentNames.newBuilder().addAllNames(names)));
        return record.build();
    }

    static FeedChange change(Proto.FeedChange p) {
        require(p.hasOrigin() || p.getAppendedCount() == 0, "origin of the feed's records");
        return new FeedChange(
                p.getSubscribedList().stream().map(FeedCodec::subscription).toList(),
                p.hasAbsent()
                        ? Optional.of(List.copyOf(p.getAbsent().getNamesList()))
                        : Optional.empty(),
                p.getOrigin(),
                p.getAppendedList().stream().map(FeedCodec::append).toList());
    }

    private static Subscription subscription(Proto.Subscription p) {
        return new Subscription(
                p.getConsumer(), p.getStreamsList(), p.getFromOldest(), p.getRetentionMillis());
    }

    private static FeedChange.Append append(Proto.FeedAppend p) {
        require(
                p.hasStream() && p.hasOrdinal() && p.hasOffset() && p.hasRecords() && p.hasBytes(),
                "place of the feed's records");
        return new FeedChange.Append(
                p.getStream(), p.getOrdinal(), p.getOffset(), p.getRecords(), p.getBytes());
    }

    static Proto.Feed record(Feed feed) {
        Proto.Feed.Builder record =
                Proto.Feed.newBuilder()
                        .setNextNumber(feed.nextNumber())
                        .setErasedAt(feed.erasedAt().value());
        for (FeedStream each : feed.streams()) {
            record.addStreamsBuilder()
                    .setName(each.name())
                    .setNumber(each.number())
                    .setFloor(record(each.floor()))
                    .setLast(record(each.last()))
                    .setRecords(each.records())
                    .setBytes(each.bytes());
        }
        feed.consumers().forEach((name, each) -> record.addConsumers(record(name, each)));
        feed.absent()
                .forEach(
                        (name, id) -> record.addAbsentBuilder().setName(name).setAfter(record(id)));
        return record.build();
    }

    private static Proto.FeedConsumer record(String name, FeedConsumer consumer) {
        return Proto.FeedConsumer.newBuilder()
                .setName(name)
                .addAllStreams(consumer.streams())
                .setPosition(record(consumer.position()))
                .setIdleUpTo(consumer.idleUpTo().value())
                .setRewound(proto(consumer.rewound()))
                .setRepeatsUpTo(record(consumer.repeatsUpTo()))
                .setRetentionMillis(consumer.retentionMillis())
                .build();
    }

    static Feed feed(Proto.Feed p) {
        List<FeedStream> streams = p.getStreamsList().stream().map(FeedCodec::stream).toList();
        Map<String, FeedConsumer> consumers = new TreeMap<>();
        p.getConsumersList().forEach(each -> consumers.put(each.getName(), consumer(each)));
        Map<String, EventId> absent = new TreeMap<>();
        p.getAbsentList().forEach(each -> absent.put(each.getName(), eventId(each.getAfter())));
        return Feed.of(streams, consumers, p.getNextNumber(), Index.of(p.getErasedAt()))
                .withAbsent(absent);
    }

    private static FeedStream stream(Proto.FeedStream p) {
        return new FeedStream(
                p.getName(),
                p.getNumber(),
                eventId(p.getFloor()),
                eventId(p.getLast()),
                p.getRecords(),
                p.getBytes());
    }

    private static FeedConsumer consumer(Proto.FeedConsumer p) {
        return new FeedConsumer(
                p.getStreamsList(),
                eventId(p.getPosition()),
                Index.of(p.getIdleUpTo()),
                entryId(p.hasRewound(), p.getRewound(), "consumer's rewind"),
                eventId(p.getRepeatsUpTo()),
                p.getRetentionMillis());
    }

    private static Proto.EventId record(EventId id) {
        return Proto.EventId.newBuilder()
                .setEntry(proto(id.entry()))
                .setPosition(id.position())
                .build();
    }

    private static EventId eventId(Proto.EventId p) {
        return new EventId(
                entryId(p.hasEntry(), p.getEntry(), "position in the feed"), p.getPosition());
    }
}
