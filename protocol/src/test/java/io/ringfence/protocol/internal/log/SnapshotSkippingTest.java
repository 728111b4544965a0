package io.ringfence.protocol.internal.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.values.SnapshotSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class SnapshotSkippingTest {
    private static final int ENTRY_BYTES = 100;

    /** A position every 10 entries, and every 25 by size. */
    private static final SnapshotSettings SETTINGS =
            new SnapshotSettings(10, 25 * ENTRY_BYTES, 0, 0, 0, 0, 1, 1);

    private static final SnapshotSkipping SKIPPING = new SnapshotSkipping(100 * ENTRY_BYTES, 1_000);

    private static Log log(long millisPerEntry) {
        List<Entry> entries = new ArrayList<>();
        for (int i = 1; i <= 200; i++) {
            Content command = new Content.Command(Payload.wrap(new byte[ENTRY_BYTES - 64]));
            entries.add(Entry.of(EntryId.of(1, i), 1_000_000 + i * millisPerEntry, command));
        }
        return Log.EMPTY.append(entries);
    }

    private static List<Long> positions(
            SnapshotSkipping skipping, SnapshotSettings settings, Log log, long stateBytes) {
        return LongStream.rangeClosed(1, log.size())
                .filter(
                        i ->
                                skipping.newest(
                                                        settings,
                                                        log,
                                                        Index.of(i - 1),
                                                        Index.of(i),
                                                        stateBytes)
                                                .value()
                                        == i)
                .boxed()
                .toList();
    }

    @Test
    void aQuietGroupWithASmallStateSkipsNothing() {
        assertThat(positions(SKIPPING, SETTINGS, log(200), 500))
                .isEqualTo(positions(SnapshotSkipping.NONE, SETTINGS, log(200), 500))
                .contains(10L, 20L, 25L);
    }

    @Test
    void aBusyGroupTakesOnlyThePositionsBySize() {
        assertThat(positions(SKIPPING, SETTINGS, log(1), 500))
                .containsExactly(25L, 50L, 75L, 100L, 125L, 150L, 175L, 200L);
    }

    @Test
    void theSpacingGrowsToAtMostThreeTimesTheState() {
        assertThat(positions(SKIPPING, SETTINGS, log(200), 1_667))
                .containsExactly(50L, 100L, 150L, 200L);
        assertThat(positions(SKIPPING, SETTINGS, log(200), 2_500)).containsExactly(75L, 150L);
        assertThat(positions(SKIPPING, SETTINGS, log(200), 3_334)).containsExactly(100L, 200L);
    }

    @Test
    void anyTwoSpacingsShareAtLeastEveryThirdPosition() {
        SnapshotSkipping unlimited = new SnapshotSkipping(Long.MAX_VALUE, 1_000);
        for (long state = SETTINGS.everyBytes(); state < 1L << 40; state += state / 7) {
            long wider = unlimited.spacing(SETTINGS, state);
            assertThat(wider).isBetween(state * 2, state * 3);
            for (long smaller = state; smaller > 0; smaller = smaller * 2 / 3) {
                long narrower = unlimited.spacing(SETTINGS, smaller);
                assertThat(List.of(2 * wider % narrower, 3 * wider % narrower)).contains(0L);
            }
        }
    }

    @Test
    void aSecondCopyDoublesTheSpacingWithinItsLimit() {
        long every = SETTINGS.everyBytes();
        SnapshotSkipping once = new SnapshotSkipping(16 * every, 1_000);
        SnapshotSkipping twice = once.withSecondCopy(true);

        assertThat(once.spacing(SETTINGS, 2 * every)).isEqualTo(6 * every);
        assertThat(twice.spacing(SETTINGS, 2 * every)).isEqualTo(12 * every);
        assertThat(twice.spacing(SETTINGS, 4 * every)).isEqualTo(16 * every);
    }

    @Test
    void theSmallStatesOfANodeShareAWiderSpacingWithinItsLimit() {
        long every = SETTINGS.everyBytes();

        assertThat(List.of(1, 2, 3, 64))
                .map(groups -> SKIPPING.among(groups).spacing(SETTINGS, 1) / every)
                .containsExactly(4L, 2L, 1L, 1L);
        assertThat(new SnapshotSkipping(3 * every, 1_000).among(1).spacing(SETTINGS, 1))
                .isEqualTo(3 * every);
        assertThat(SnapshotSkipping.NONE.among(1)).isEqualTo(SnapshotSkipping.NONE);
    }

    @Test
    void theSpacingStaysWithinItsLimit() {
        assertThat(positions(SKIPPING, SETTINGS, log(200), Long.MAX_VALUE))
                .containsExactly(100L, 200L);
    }

    @Test
    void nothingIsSkippedWithoutPositionsBySize() {
        SnapshotSettings byEntries = new SnapshotSettings(50, 0, 0, 0, 0, 0, 1, 1);
        assertThat(positions(SKIPPING, byEntries, log(1), 1_000_000))
                .containsExactly(50L, 100L, 150L, 200L);
    }

    @Test
    void aRequestedSnapshotIsNeverSkipped() {
        Entry marker = Entry.of(EntryId.of(1, 201), 2_000_000, new Content.SnapshotMarker());
        assertThat(positions(SKIPPING, SETTINGS, log(1).append(List.of(marker)), 1_000_000))
                .contains(201L);
    }
}
