package io.ringfence.internal.replica.core;

import static io.ringfence.internal.replica.core.Messages.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.fail;

import io.ringfence.Counter;
import io.ringfence.api.Applied;
import io.ringfence.api.Codec;
import io.ringfence.api.Context;
import io.ringfence.api.Outcome;
import io.ringfence.api.SnapshotCodec;
import io.ringfence.api.StateMachine;
import io.ringfence.api.internal.wire.WatchFormat;
import io.ringfence.internal.replica.context.Contexts;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Which changes a replica keeps, and delivers to watches. */
class ChangeHistoryTest {
    private static final long ROOM_FOR_THREE = 3 * (ChangeHistory.OVERHEAD_BYTES + 1);

    private final ChangeHistory<Long> history =
            new ChangeHistory<>(new Counter().codec(), 3, () -> ROOM_FOR_THREE);
    private final Machine<Long, String, Long> machine =
            new Machine<>(new Counter(), 3, history, Contexts.standard());

    private void apply(long index, String command) {
        machine.apply(entry(1, index, command));
    }

    /** The indexes of all changes that a watch from that index receives. */
    private List<Long> delivered(String query, long from) {
        ChangeHistory.Section<Long> section = history.read(Index.of(from));
        assertThat(section.first()).isLessThanOrEqualTo(Index.of(from));
        return section.changes().stream()
                .map(KeptChange::change)
                .filter(change -> new Counter().watched(query).apply(change.what()).isPresent())
                .map(change -> change.at().index().value())
                .toList();
    }

    @Test
    void aLowerLimitFreesChangesWithoutAWrite() {
        AtomicInteger limit = new AtomicInteger(1_000);
        ChangeHistory<Long> kept = new ChangeHistory<>(new Counter().codec(), 3, limit::get);
        for (int i = 1; i <= 3; i++) kept.add(EntryId.of(1, i), () -> Optional.of(1L), e -> {});
        limit.set(500);
        kept.trim();
        assertThat(kept.read(Index.of(1)).first()).isEqualTo(Index.of(3));
    }

    @Test
    void oneResponseHasTheMatchesAmongManyOtherChanges() {
        ChangeHistory<Long> kept =
                new ChangeHistory<>(new Counter().codec(), 1 << 20, () -> 1 << 20);
        for (long i = 1; i <= 1_000; i++) {
            Optional<Long> change = Optional.of(i);
            kept.add(EntryId.of(1, i), () -> change, e -> {});
        }
        kept.publishUpTo(EntryId.of(1, 1_000));
        var request = new WatchFormat.ChangesWatch(Payload.EMPTY, Index.of(1));

        var few =
                new PendingChanges<>(
                        kept, n -> Optional.of(n).filter(any -> n % 100 == 0), request);
        var all = new PendingChanges<>(kept, Optional::of, request);

        assertThat(WatchFormat.changes(few.poll().orElseThrow().orElseThrow()).changes())
                .hasSize(10);
        assertThat(WatchFormat.changes(all.poll().orElseThrow().orElseThrow()).next())
                .isEqualTo(Index.of(ChangeHistory.READ_MAX + 1));
    }

    private PendingWatch news(long from) {
        return machine.startWatch(
                new WatchFormat.ChangesWatch(Payload.utf8("get"), Index.of(from)));
    }

    private Optional<Outcome<Payload>> look(long from) {
        return news(from).poll();
    }

    private static Optional<Outcome<Payload>> gone(long first) {
        return Optional.of(new Outcome.Rejected<>(new Rejection.ChangesGone(Index.of(first))));
    }

    @Test
    void changesAreVisibleOnlyOncePublished() {
        apply(1, "1");
        assertThat(delivered("get", 1)).isEmpty();
        apply(2, "1");
        machine.publishChanges();
        assertThat(delivered("get", 1)).containsExactly(1L, 2L);
        assertThat(delivered("get", 2)).containsExactly(2L);
        assertThat(delivered("2", 1)).containsExactly(2L);
    }

    @Test
    void aCommandWithoutEffectHasNoChange() {
        apply(1, "0");
        apply(2, "x");
        machine.apply(Entry.of(EntryId.of(1, 3), 1, new Content.NoOp()));
        machine.publishChanges();
        assertThat(delivered("get", 1)).isEmpty();
        assertThat(history.read(Index.of(1)).next()).isEqualTo(Index.of(4));
    }

    @Test
    void theOldestChangeIsEvictedAtTheLimit() {
        for (int index = 1; index <= 4; index++) apply(index, "1");
        machine.publishChanges();
        assertThat(delivered("get", 2)).containsExactly(2L, 3L, 4L);
        assertThat(look(1)).isEqualTo(gone(2));
        assertThat(look(2)).get().isInstanceOf(Outcome.Done.class);
    }

    @Test
    void theNewestChangesAreFoundAfterAnyNumberOfEvictions() {
        for (long index = 10; index <= 200; index += 10) {
            apply(index, index % 20 == 0 ? "-1" : "1");
            machine.publishChanges();
            if (index < 30) continue;
            assertThat(delivered("get", index - 29)).containsExactly(index - 20, index - 10, index);
            assertThat(delivered("get", index - 9)).containsExactly(index);
        }
    }

    @Test
    @DisplayName("C7 a watch that falls too far behind is notified, and does not skip changes")
    void aWatchThatFallsBehindIsNotified() {
        PendingWatch pendingWatch = news(1);
        assertThat(pendingWatch.poll()).isEmpty();
        for (int index = 1; index <= 4; index++) apply(index, "1");
        assertThat(pendingWatch.poll()).isEqualTo(gone(2));
    }

    @Test
    @DisplayName("C7 a snapshot that covers watched changes leaves no silent gap")
    void changesCoveredByASnapshotAreGone() {
        PendingWatch behind = news(7);
        PendingWatch at = news(8);
        history.restartAfter(EntryId.of(1, 7));
        assertThat(behind.poll()).isEqualTo(gone(8));
        assertThat(at.poll()).isEmpty();
        apply(8, "1");
        machine.publishChanges();
        assertThat(at.poll()).get().isInstanceOf(Outcome.Done.class);
    }

    @Test
    void aWatchAheadOfTheReplicaWaits() {
        PendingWatch pendingWatch = news(2);
        apply(1, "1");
        machine.publishChanges();
        assertThat(pendingWatch.poll()).isEmpty();
        apply(2, "1");
        machine.publishChanges();
        assertThat(pendingWatch.poll()).get().isInstanceOf(Outcome.Done.class);
    }

    @Test
    void aChangeThatCannotBeSentLeavesNoSilentGap() {
        apply(1, "1");
        apply(2, "1000");
        apply(3, "-1000");
        machine.publishChanges();
        assertThat(look(2)).isEqualTo(gone(3));
        assertThat(delivered("get", 3)).containsExactly(3L);
    }

    @Test
    void aMachineThatThrowsOnAChangeHasAppliedTheCommand() {
        Machine<Long, String, Long> odd = Machines.of(new Secretive(new Counter()), 100);
        Outcome<Payload> outcome = odd.outcome(odd.apply(entry(1, 1, "7")).orElseThrow());
        assertThat(outcome).isEqualTo(new Outcome.Done<>(Payload.utf8("7"), EntryId.of(1, 1)));
        assertThat(odd.changes().read(Index.of(1)).first()).isEqualTo(Index.of(2));
    }

    @Test
    void oneReadReturnsALimitedNumberOfChanges() {
        ChangeHistory<Long> large = new ChangeHistory<>(new Counter().codec(), 100, () -> 1 << 20);
        int count = ChangeHistory.READ_MAX + 1;
        for (int i = 1; i <= count; i++) {
            long sum = i;
            large.add(EntryId.of(1, i), () -> Optional.of(sum), thrown -> fail(thrown));
        }
        large.publishUpTo(EntryId.of(1, count));
        ChangeHistory.Section<Long> section = large.read(Index.of(1));
        assertThat(section.changes()).hasSize(ChangeHistory.READ_MAX);
        assertThat(section.next()).isEqualTo(Index.of(count));
        assertThat(large.read(section.next()).changes()).hasSize(1);
    }

    @Test
    void theReaderIsNotifiedOfNewChanges() {
        AtomicInteger told = new AtomicInteger();
        history.reader(told::incrementAndGet);
        apply(1, "1");
        assertThat(told).hasValue(0);
        machine.publishChanges();
        assertThat(told).hasValue(1);
    }

    /** A counter that does not say what changed. */
    private record Secretive(Counter counter) implements StateMachine<Long, String, Long> {
        @Override
        public Long empty() {
            return counter.empty();
        }

        @Override
        public Applied<Long, Long> apply(Long state, Context context, String command) {
            return counter.apply(state, context, command);
        }

        @Override
        public Long query(Long state, String query) {
            return counter.query(state, query);
        }

        @Override
        public Optional<Long> change(
                Long before, Context context, String command, Applied<Long, Long> applied) {
            throw new IllegalStateException("no");
        }

        @Override
        public Codec<String, Long> codec() {
            return counter.codec();
        }

        @Override
        public SnapshotCodec<Long> snapshots() {
            return counter.snapshots();
        }
    }
}
