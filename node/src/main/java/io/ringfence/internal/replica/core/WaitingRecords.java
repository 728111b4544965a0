package io.ringfence.internal.replica.core;

import io.ringfence.internal.replica.entity.FeedEntries;
import io.ringfence.internal.replica.entity.LogRecords;
import io.ringfence.internal.replica.entity.levels.FeedRecord;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.effects.EventId;
import io.ringfence.protocol.internal.effects.Feed;
import io.ringfence.protocol.internal.effects.FeedStream;
import io.ringfence.protocol.internal.effects.Streams;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Log;
import io.ringfence.protocol.internal.types.TypeComparison.Gap;
import io.ringfence.protocol.internal.types.TypeGraph;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Finds the records of a stopped replica's feed that may contain a retired name (ADR 0072). It
 * reads no segment.
 *
 * @param stored the feed in the replica's snapshot
 * @param feed that at the end of the log
 */
record WaitingRecords(Log log, Feed stored, Feed feed) {
    /** The first of those names that a record of the stream may contain. */
    Optional<String> doubtfulName(FeedStream stream, List<Gap> retired) {
        if (!stream.hasAfter(stream.floor())) return Optional.empty();
        TypeGraph graph = TypeGraph.parse(log.shape().text());
        Optional<String> kind =
                Streams.kindOfEvents(stream.name()).or(() -> Streams.kindOfHistory(stream.name()));
        return retired.stream()
                .filter(
                        gap ->
                                kind.isEmpty()
                                        || graph.isInEventsOf(
                                                kind.get(), gap.owner(), gap.member()))
                .filter(gap -> lastWith(gap, stream).isAfter(stream.floor()))
                .map(Gap::name)
                .findFirst();
    }

    /** An event that lacks a field has a null in it. */
    private EventId lastWith(Gap gap, FeedStream stream) {
        return gap.isOfNull()
                ? stream.last()
                : feed.absent().getOrDefault(gap.name(), stream.last());
    }

    /** Whether a record of the stream is only in the segments. */
    boolean isOnDisk(FeedStream stream) {
        return log.base().index().isAfter(LogRecords.before(stream.floor()))
                && stored.stream(stream.name())
                        .filter(then -> then.number() == stream.number())
                        .filter(then -> then.hasAfter(stream.floor()))
                        .isPresent();
    }

    /** The events of a stream that is not {@link #isOnDisk}. */
    List<Payload> events(FeedStream stream) {
        Index skipped = log.base().index().max(LogRecords.before(stream.floor()));
        List<Payload> events = new ArrayList<>();
        new LogRecords(log, stream, stream.floor(), skipped)
                .forEachRemaining(record -> events.addAll(eventsOf(stream, record)));
        return events;
    }

    private static List<Payload> eventsOf(FeedStream stream, FeedRecord record) {
        return Streams.isHistory(stream.name())
                ? ((Content.Decided) FeedEntries.entryOf(record).content()).events()
                : List.of(record.event().event());
    }

    /** The name of the consumer that holds the oldest records of the stream. */
    String slowest(FeedStream stream) {
        return feed.consumers().entrySet().stream()
                .filter(each -> each.getValue().streams().contains(stream.name()))
                .min(Comparator.comparing(each -> each.getValue().position()))
                .map(Map.Entry::getKey)
                .orElseThrow();
    }
}
