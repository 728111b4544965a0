package io.ringfence.internal.node.calls;

import io.ringfence.api.internal.DaemonThreads;
import io.ringfence.api.internal.client.Deadline;
import io.ringfence.entity.internal.encoding.EntityIds;
import io.ringfence.internal.replica.entity.FeedEntries;
import io.ringfence.internal.replica.entity.levels.FeedRecord;
import io.ringfence.internal.replica.entity.levels.FeedWriter;
import io.ringfence.internal.replica.entity.levels.Merges;
import io.ringfence.internal.replica.feed.FeedReader;
import io.ringfence.internal.replica.group.RunningReplica;
import io.ringfence.protocol.internal.effects.EventId;
import io.ringfence.protocol.internal.effects.Feed;
import io.ringfence.protocol.internal.effects.FeedConsumer;
import io.ringfence.protocol.internal.effects.FeedStream;
import io.ringfence.protocol.internal.effects.Streams;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * Reads a part of one partition's backlog, and finds the records of some entities that a consumer
 * has never had. Any replica can answer, because an earlier position only finds more.
 *
 * @param after no record up to this id is read
 * @param upTo no later record is read
 * @param from where the previous call has ended
 * @param withKept whether it also reads the records that all consumers have had
 */
record BacklogSearch(Set<String> ids, EventId after, EventId upTo, Cursor from, boolean withKept)
        implements PartitionCalls.Call<BacklogSearch.Response> {
    static final long SEGMENT_BYTES = FeedWriter.rangeBytes(Merges.Sizes.FORMAT);

    private static final Duration CALL_TIME = Duration.ofSeconds(1);

    /** The streams with lower numbers are read, and this one up to that id. */
    record Cursor(int stream, EventId last) {
        static final Cursor START = new Cursor(0, EventId.ZERO);
    }

    /** How many records wait for one consumer, and the ids of the first few. */
    record Waiting(long count, List<String> first) {
        Waiting plus(Waiting later) {
            return new Waiting(
                    count + later.count,
                    Stream.concat(first.stream(), later.first.stream())
                            .limit(Erasure.NAMED_MAX)
                            .toList());
        }
    }

    /**
     * @param waiting by consumer
     * @param held the entities that those records are from
     * @param segments a name for each segment in which a record of the entities was found
     * @param read how many records the call has read
     * @param next null at the end
     * @param repeats whether a consumer is getting events again, after a rewind
     */
    record Response(
            Map<String, Waiting> waiting,
            Set<String> held,
            Set<String> segments,
            long read,
            Cursor next,
            boolean hasStreams,
            boolean repeats) {}

    @Override
    public CompletionStage<Response> serve(RunningReplica<?, ?> replica) {
        FeedReader reader =
                FeedReader.now(replica.shared())
                        .filter(now -> now.at().compareTo(upTo.entry()) >= 0)
                        .orElseThrow(() -> new IllegalStateException("its replica is catching up"));
        return CompletableFuture.supplyAsync(
                () -> search(reader, Deadline.after(CALL_TIME)),
                work -> DaemonThreads.named("ringfence-erasure-search", work).start());
    }

    /** Blocks. Reads at least one record, so that each call advances. */
    Response search(FeedReader reader, Deadline end) {
        Feed feed = reader.feed();
        Map<String, Waiting> waiting = new TreeMap<>();
        Set<String> held = new HashSet<>();
        Set<String> segments = new HashSet<>();
        long read = 0;
        Cursor next = null;
        for (FeedStream stream : feed.streams()) {
            if (next != null || stream.number() < from.stream() || !mayHave(stream)) continue;
            Map<String, EventId> delivered = delivered(feed, stream);
            if (delivered.isEmpty() && !withKept) continue;
            EventId start = withKept ? after : Collections.min(delivered.values()).max(after);
            if (stream.number() == from.stream()) start = start.max(from.last());
            Iterator<FeedRecord> records = reader.after(stream, start);
            while (next == null && records.hasNext()) {
                FeedRecord record = records.next();
                if (record.id().isAfter(upTo)) break;
                read++;
                String id = FeedEntries.entityOf(stream, record);
                if (ids.contains(id)) {
                    held.add(id);
                    segments.add(stream.number() + "/" + record.offset() / SEGMENT_BYTES);
                    add(record.id(), delivered, waiting);
                }
                if (end.isOver()) next = new Cursor(stream.number(), record.id());
            }
        }
        boolean repeats =
                feed.consumers().values().stream()
                        .anyMatch(each -> each.repeatsUpTo().isAfter(each.position()));
        return new Response(
                waiting, held, segments, read, next, !feed.streams().isEmpty(), repeats);
    }

    private boolean mayHave(FeedStream stream) {
        return Streams.kindOfEvents(stream.name())
                .or(() -> Streams.kindOfHistory(stream.name()))
                .map(kind -> ids.stream().map(EntityIds::kind).anyMatch(kind::equals))
                .orElse(true);
    }

    /**
     * The last record that each consumer of the stream has ever had. A retention waits for none.
     */
    private static Map<String, EventId> delivered(Feed feed, FeedStream stream) {
        Map<String, EventId> delivered = new HashMap<>();
        for (Map.Entry<String, FeedConsumer> each : feed.consumers().entrySet()) {
            FeedConsumer consumer = each.getValue();
            if (consumer.retentionMillis() == 0 && consumer.streams().contains(stream.name())) {
                delivered.put(each.getKey(), consumer.position().max(consumer.repeatsUpTo()));
            }
        }
        return delivered;
    }

    private static void add(
            EventId record, Map<String, EventId> delivered, Map<String, Waiting> waiting) {
        Waiting one = new Waiting(1, List.of(record.toString()));
        delivered.forEach(
                (consumer, last) -> {
                    if (record.isAfter(last)) waiting.merge(consumer, one, Waiting::plus);
                });
    }
}
