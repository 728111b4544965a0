package io.ringfence.internal.replica.entity;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.internal.replica.entity.levels.FeedRecord;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.effects.EventId;
import io.ringfence.protocol.internal.effects.Feed;
import io.ringfence.protocol.internal.effects.FeedStream;
import io.ringfence.protocol.internal.effects.Metadata;
import io.ringfence.protocol.internal.effects.OutboxEvent;
import io.ringfence.protocol.internal.effects.Streams;
import io.ringfence.protocol.internal.effects.Subscription;
import io.ringfence.protocol.internal.partition.Handover;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class DividedFeedTest {
    private static final EntryId FIRST = EntryId.of(1_000_000, 1_000_000);
    private static final List<String> KINDS = List.of("a", "b");
    private static final Feed FEED =
            Feed.NONE.subscribed(
                    EntryId.of(1, 1),
                    List.of(
                            Subscription.keeping("a", 5),
                            Subscription.keeping("b", 5),
                            Subscription.toEvents("all", KINDS, true),
                            Subscription.toHistory("table.a", "a")));

    private final Random random = new Random(1);

    /** The partitions use the same ids, and many events have the same time. */
    private List<FeedRecord> events(int partition) {
        List<FeedRecord> all = new ArrayList<>();
        long stampMillis = 1;
        for (int n = 0; n < 200; n++) {
            String id = KINDS.get(random.nextInt(2)) + "/" + (3 * random.nextInt(6) + partition);
            byte[] body =
                    EntityEvent.CODEC.encode(
                            new EntityEvent(
                                    id,
                                    new byte[] {(byte) n},
                                    EntityEvent.Write.NONE,
                                    new byte[0]));
            stampMillis += random.nextInt(4) / 3;
            EventId at = new EventId(EntryId.of(1, n + 2), 0);
            all.add(
                    new FeedRecord(
                            new OutboxEvent(
                                    at,
                                    stampMillis,
                                    Payload.wrap(body),
                                    partition + 1,
                                    Metadata.NONE),
                            n,
                            n));
        }
        return all;
    }

    private static String entity(FeedRecord record) {
        return EntityEvent.CODEC.decode(record.event().event().toByteArray()).id();
    }

    private static List<OutboxEvent> of(String id, List<FeedRecord> records) {
        return records.stream()
                .filter(each -> entity(each).equals(id))
                .map(each -> each.event().first())
                .toList();
    }

    private static DividedFeed.Former former(List<FeedRecord> records) {
        return new DividedFeed.Former(
                FEED,
                stream ->
                        records.stream()
                                .filter(
                                        each ->
                                                Streams.isEventsOf(
                                                        stream.name(),
                                                        entity(each).substring(0, 1)))
                                .iterator());
    }

    @Test
    void aNewPartitionHasTheEventsOfItsEntitiesInTheOrderOfTheirTimes() {
        List<List<FeedRecord>> former = IntStream.range(0, 3).mapToObj(this::events).toList();
        Predicate<String> owns = id -> Integer.parseInt(id.substring(2)) % 2 == 0;
        DividedFeed divided =
                new DividedFeed(
                        Handover.consumers(List.of(FEED), FIRST),
                        former.stream().map(DividedFeedTest::former).toList(),
                        owns,
                        FIRST);

        List<FeedRecord> all = new ArrayList<>();
        for (FeedStream stream : divided.streams()) {
            List<FeedRecord> own = new ArrayList<>();
            divided.added(stream, Index.ZERO).forEachRemaining(own::add);
            FeedStream written = divided.written().stream(stream.name()).orElseThrow();
            assertThat(own)
                    .map(FeedRecord::id)
                    .isSorted()
                    .allMatch(id -> id.isAfter(written.floor()) && !id.isAfter(written.last()));
            assertThat(own)
                    .map(FeedRecord::offset)
                    .isSorted()
                    .allMatch(offset -> offset < written.bytes());
            assertThat(own)
                    .map(FeedRecord::ordinal)
                    .isEqualTo(LongStream.range(0, written.records()).boxed().toList());
            all.addAll(own);
        }

        all.sort(Comparator.comparing(FeedRecord::id));
        assertThat(all)
                .map(FeedRecord::id)
                .doesNotHaveDuplicates()
                .allMatch(id -> id.entry().index().isBefore(FIRST.index()));
        assertThat(all).map(each -> each.event().stampMillis()).isSorted();
        List<FeedRecord> before = former.stream().flatMap(List::stream).toList();
        for (String id : before.stream().map(DividedFeedTest::entity).distinct().toList()) {
            assertThat(of(id, all)).as(id).isEqualTo(owns.test(id) ? of(id, before) : List.of());
        }
        Feed feed = divided.written();
        assertThat(feed.consumers())
                .allSatisfy(
                        (name, each) ->
                                assertThat(feed.isDrained(each))
                                        .isEqualTo(!name.startsWith(Streams.KEPT)));
    }
}
