package io.ringfence.protocol.internal.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.internal.effects.Acknowledgement;
import io.ringfence.protocol.internal.effects.EntryEffects;
import io.ringfence.protocol.internal.effects.Envelope;
import io.ringfence.protocol.internal.effects.EventId;
import io.ringfence.protocol.internal.effects.Feed;
import io.ringfence.protocol.internal.effects.FeedChange;
import io.ringfence.protocol.internal.effects.Freeze;
import io.ringfence.protocol.internal.effects.PendingEffects;
import io.ringfence.protocol.internal.effects.ScheduledTimer;
import io.ringfence.protocol.internal.effects.Subscription;
import io.ringfence.protocol.internal.log.LogPosition;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class HandoverTest {
    private static final EntryId FIRST = EntryId.of(100, 100);

    @Test
    void idsAndClocksContinueAfterEveryPartitionAlsoIfTheWallClockIsBehind() {
        List<LogPosition> former =
                List.of(
                        at(EntryId.of(9_000_000, 5), 700, 300, 1),
                        at(EntryId.of(2, 8_000_000), 600, 0, 1));

        LogPosition start = Handover.start(former, 0);

        assertThat(start.id()).isEqualTo(EntryId.of(10_000_000, 10_000_000));
        assertThat(start.stampMillis()).isEqualTo(700);
        assertThat(start.steadyMillis()).isEqualTo(600);
        assertThat(Handover.haveOneRelease(former)).isTrue();
        assertThat(Handover.haveOneRelease(List.of(start, at(FIRST, 700, 0, 2)))).isFalse();
    }

    @Test
    void aRetiredPartitionGetsItsPositionBack() {
        List<PendingEffects> four =
                IntStream.range(0, 4)
                        .mapToObj(
                                p ->
                                        after(PendingEffects.NONE, 1, Freeze.START)
                                                .withWritten("rows", event(p))
                                                .withWritten(Envelope.inboxFrom(0), event(9)))
                        .toList();

        List<PendingEffects> two = divided(four, 2);

        assertThat(two).noneMatch(PendingEffects::isFrozen);
        assertThat(two.get(1).written(Envelope.inboxFrom(0))).isEqualTo(EventId.ZERO);
        assertThat(Handover.of(two.get(1), FIRST, "rows").orElseThrow().retired())
                .isEqualTo(Map.of(3, event(3)));
        assertThat(Handover.of(two.get(1), EntryId.of(101, 101), "rows")).isEmpty();
        assertThat(divided(divided(two, 3), 5))
                .map(each -> each.written("rows"))
                .containsExactly(event(0), event(1), event(2), event(3), EventId.ZERO);
    }

    @Test
    void aFreezeHoldsTimersUntilARequestThatKnowsOfItEndsIt() {
        PendingEffects running = PendingEffects.NONE.with(new ScheduledTimer("due", 7));
        PendingEffects frozen = after(running, 5, Freeze.START);

        assertThat(frozen.nextTimerMillis()).isEqualTo(Long.MAX_VALUE);
        assertThat(after(frozen, 6, Freeze.end(EntryId.of(1, 4)))).isEqualTo(frozen);
        assertThat(after(frozen, 6, Freeze.end(EntryId.of(1, 5)))).isEqualTo(running);
    }

    @Test
    void onlyKeptEventsMayWaitAndEachConsumerMustHavePassedThemInAllPartitions() {
        EntryId last = EntryId.of(1, 2);
        Subscription reader = Subscription.toEvents("rows", List.of("k"), true);
        PendingEffects kept =
                PendingEffects.NONE.after(
                        last,
                        new FeedChange(
                                List.of(Subscription.keeping("k", 9)),
                                1,
                                List.of(new FeedChange.Append(0, 0, 0, 1, 60))));
        PendingEffects waiting =
                kept.after(EntryId.of(1, 3), new FeedChange(List.of(reader), 0, List.of()));
        PendingEffects passed =
                after(waiting, 4, new Acknowledgement("rows", new EventId(last, 0)));
        PendingEffects rewound =
                after(
                        passed,
                        5,
                        Acknowledgement.of(Acknowledgement.Kind.REWIND, "rows", EventId.ZERO));

        assertThat(Handover.isDrained(List.of(kept.feed(), Feed.NONE))).isTrue();
        assertThat(Handover.isDrained(List.of(passed.feed(), Feed.NONE))).isTrue();
        for (PendingEffects other : List.of(kept, waiting, rewound)) {
            assertThat(Handover.isDrained(List.of(passed.feed(), other.feed()))).isFalse();
        }
    }

    private static PendingEffects after(PendingEffects before, long index, Acknowledgement change) {
        return before.after(
                EntryId.of(1, index), 0, List.of(), EntryEffects.NONE.acknowledging(change));
    }

    private static List<PendingEffects> divided(List<PendingEffects> former, int count) {
        var written = former.stream().map(PendingEffects::written).toList();
        return IntStream.range(0, count)
                .mapToObj(p -> Handover.positions(PendingEffects.NONE, written, p, count, FIRST))
                .toList();
    }

    private static EventId event(int position) {
        return new EventId(EntryId.of(1, 1), position);
    }

    private static LogPosition at(EntryId id, long stampMillis, long stepsMillis, int version) {
        return new LogPosition(
                id,
                stampMillis,
                0,
                List.of(),
                Optional.empty(),
                version,
                List.of(),
                4,
                stepsMillis);
    }
}
