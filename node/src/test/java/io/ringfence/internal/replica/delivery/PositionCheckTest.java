package io.ringfence.internal.replica.delivery;

import static io.ringfence.internal.replica.delivery.PositionCheck.START;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.outbox.internal.Position;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Incarnation;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.Founding;
import io.ringfence.protocol.internal.GroupId;
import io.ringfence.protocol.internal.effects.EventId;
import io.ringfence.protocol.internal.effects.Feed;
import io.ringfence.protocol.internal.effects.FeedConsumer;
import io.ringfence.protocol.internal.effects.Metadata;
import io.ringfence.protocol.internal.effects.OutboxEvent;
import io.ringfence.protocol.internal.effects.PendingEffects;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.log.Log;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.aggregator.ArgumentsAccessor;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The log has the entries 2/1 to 2/9, each at ten times its index, and is compacted up to 2/4.
 * Event 2/2.0 was written, and the events 2/7.0 and 2/8.0 wait.
 */
class PositionCheckTest {
    private static final Log LOG =
            Log.EMPTY
                    .append(
                            LongStream.rangeClosed(1, 9)
                                    .mapToObj(
                                            i ->
                                                    Entry.of(
                                                            EntryId.of(2, i),
                                                            10 * i,
                                                            new Content.NoOp()))
                                    .toList())
                    .compactUpTo(Index.of(4));

    private static EventId event(long epoch, long index) {
        return new EventId(EntryId.of(epoch, index), 0);
    }

    private static PositionCheck check(boolean restored, Optional<Position> accepted) {
        Founding founding =
                new Founding(
                        new GroupId("g", "nonce"),
                        Term.of(100),
                        new TreeMap<>(Map.of(ReplicaId.of("r1"), Incarnation.first("n"))),
                        restored ? EntryId.of(99, 99) : EntryId.ZERO);
        PendingEffects pending =
                PendingEffects.NONE
                        .with(
                                "out",
                                new OutboxEvent(event(2, 7), 70, Payload.EMPTY, 0, Metadata.NONE))
                        .with(
                                "out",
                                new OutboxEvent(event(2, 8), 80, Payload.EMPTY, 0, Metadata.NONE));
        return new PositionCheck(
                founding,
                LOG,
                EntryId.of(2, 1),
                event(2, 2),
                new Backlog("out", pending, Index.ZERO, Optional.empty()),
                accepted,
                Optional.empty());
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    as acknowledged              | false | own   | 2 | 2  | 20  | none     | 2
                    of an earlier build          | false | none  | 2 | 2  | 20  | none     | 2
                    set by an acceptance         | false | own   | 2 | 5  | 0   | none     | 5
                    written, and then skipped    | false | own   | 2 | 6  | 60  | none     | 6
                    written, not acknowledged    | false | own   | 2 | 7  | 70  | none     | 7
                    behind                       | false | own   | 2 | 1  | 10  | gap      | 2
                    deleted                      | false | other | 0 | 0  | 0   | gap      | 2
                    of another owner             | false | other | 2 | 2  | 20  | foreign  | 2
                    of a copy with our events    | false | other | 2 | 7  | 70  | foreign  | 7
                    compacted, but too late      | false | none  | 2 | 3  | 41  | foreign  | 2
                    in the log at another time   | false | none  | 2 | 6  | 61  | foreign  | 2
                    in the log in another epoch  | false | none  | 1 | 6  | 60  | foreign  | 2
                    waiting with another time    | false | own   | 2 | 7  | 71  | foreign  | 2
                    after all waiting events     | false | own   | 2 | 9  | 90  | foreign  | 2
                    as in the backup             | true  | other | 2 | 2  | 20  | restored | 2
                    of an earlier build's backup | true  | none  | 2 | 7  | 70  | restored | 7
                    after the backup             | true  | other | 3 | 50 | 500 | restored | 8
                    before the backup            | true  | other | 2 | 1  | 10  | restored | 2
                    accepted after the restore   | true  | own   | 2 | 2  | 0   | none     | 2
                    """)
    void aPositionStopsDeliveryUnlessItContinuesTheHistory(ArgumentsAccessor row) {
        boolean restored = row.getBoolean(1);
        PositionCheck check = check(restored, Optional.empty());
        Optional<UUID> owner =
                Optional.ofNullable(
                        Map.of("own", check.owner(), "other", new UUID(1, 1))
                                .get(row.getString(2)));
        Position found = new Position(event(row.getLong(3), row.getLong(4)), row.getLong(5), owner);

        assertThat(stop(check, found)).isEqualTo(row.getString(6));
        Position another = new Position(event(7, 7), 7, owner);
        assertThat(stop(check(restored, Optional.of(another)), found)).isEqualTo(row.getString(6));
        Position resumed = check(restored, Optional.of(found)).resume(found, Map.of());
        assertThat(resumed.event()).isEqualTo(event(2, row.getLong(7)));
        assertThat(stop(check, resumed)).isEqualTo("none");
    }

    /** The check of a consumer, by a transaction that knows the entries up to that index. */
    private static PositionCheck consumer(
            long at, long rewound, EventId written, Position... accepted) {
        EntryId rewind = rewound == 0 ? EntryId.ZERO : EntryId.of(2, rewound);
        var consumer =
                new FeedConsumer(
                        List.of("events.k"), EventId.ZERO, Index.ZERO, rewind, EventId.ZERO, 0);
        Feed feed = Feed.of(List.of(), Map.of("out", consumer), 1, Index.ZERO);
        return new PositionCheck(
                check(false, Optional.empty()).founding(),
                LOG,
                EntryId.of(2, 1),
                written,
                new Backlog("out", PendingEffects.NONE.with(feed), Index.of(at), Optional.empty()),
                List.of(accepted).stream().findFirst(),
                Optional.empty());
    }

    private static Position withAnEvent(Position start) {
        return new Position(event(2, 2), 20, start.owner());
    }

    @Test
    void aRewindFencesEachEarlierTransactionBeforeAndAfterItsAcceptance() {
        Position initial = new Position(EventId.ZERO, 0, Optional.empty());
        PositionCheck first = consumer(2, 0, START);
        Position old =
                withAnEvent(
                        first.resume(
                                consumer(1, 0, EventId.ZERO).resume(initial, Map.of()), Map.of()));
        PositionCheck later = consumer(3, 0, old.event());
        assertThat(stop(later, old)).isEqualTo("none");

        PositionCheck rewound = consumer(4, 4, EventId.ZERO);
        Position fenced = rewound.resume(old, Map.of());
        assertThat(stop(rewound, old)).isEqualTo("rewound");
        assertThat(stop(rewound, initial)).isEqualTo("rewound");
        assertThat(consumer(5, 4, EventId.ZERO).resume(fenced, Map.of())).isEqualTo(fenced);

        Position accepted = consumer(5, 4, EventId.ZERO, fenced).resume(fenced, Map.of());
        PositionCheck nextLeader = consumer(6, 4, EventId.ZERO);
        assertThat(accepted.event()).isEqualTo(START);
        assertThat(stop(nextLeader, accepted)).isEqualTo("none");

        PositionCheck writing = consumer(7, 4, START);
        Position rebuilt = withAnEvent(writing.resume(accepted, Map.of()));
        assertThat(stop(writing, rebuilt)).isEqualTo("none");
        assertThat(stop(nextLeader, rebuilt)).isEqualTo("foreign");
        for (Position each : List.of(fenced, accepted, rebuilt)) {
            assertThat(List.of(stop(first, each), stop(later, each))).containsOnly("foreign");
        }
        assertThat(stop(writing, old)).as("a database from before the rewind").isEqualTo("gap");
        assertThat(stop(consumer(9, 0, EventId.ZERO), rebuilt))
                .as("added again")
                .isEqualTo("rewound");
        assertThat(stop(consumer(9, 8, EventId.ZERO, fenced), fenced))
                .as("rewound again")
                .isEqualTo("rewound");
    }

    private static String stop(PositionCheck check, Position found) {
        try {
            check.unlessFenced(check.resume(found, Map.of()));
            return "none";
        } catch (PositionCheck.Mismatch e) {
            return e.kind;
        }
    }
}
