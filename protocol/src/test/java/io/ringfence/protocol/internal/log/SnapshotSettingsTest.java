package io.ringfence.protocol.internal.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Replicas;
import io.ringfence.protocol.internal.values.SnapshotSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SnapshotSettingsTest {
    private static SnapshotSettings tail(int entries, int bytes) {
        return new SnapshotSettings(10, 0, 0, entries, bytes, 0, 1, 1_000);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void theTailIsAsLongAsBothLimitsAllow(long seed) {
        Random random = new Random(seed);
        List<Entry> entries = new ArrayList<>();
        for (int i = 1; i <= 40; i++) {
            Payload payload = Payload.utf8("x".repeat(random.nextInt(30)));
            entries.add(Entry.of(EntryId.of(1, i), i, new Content.Command(payload)));
        }
        Log log = Log.EMPTY.append(entries).compactUpTo(Index.of(random.nextInt(20)));
        for (int tailEntries : new int[] {0, 1, 7, 100}) {
            for (int tailBytes : new int[] {0, 1, 60, 500, 100_000}) {
                SnapshotSettings settings = tail(tailEntries, tailBytes);
                for (Index at = log.base().index(); !at.isAfter(Index.of(40)); at = at.next()) {
                    assertThat(SnapshotPositions.compactionIndex(settings, LogLimit.NONE, log, at))
                            .as("%s of %s at %s", settings, log, at)
                            .isEqualTo(oneByOne(log, at, tailEntries, tailBytes));
                }
            }
        }
    }

    @Test
    void entriesSinceThePreviousSnapshotStayIfTheyFitTheTail() {
        Log log = Replicas.log("1/1 1/2 1/3 1/4 1/5 1/6 1/7 1/8");
        Optional<Snapshot> before = Optional.of(Replicas.snapshot("1/4"));
        int four = 4 * (int) Replicas.ENTRY_BYTES;
        Index eight = Index.of(8);
        assertThat(
                        SnapshotPositions.compactionIndex(
                                tail(1, four), LogLimit.NONE, log, eight, before))
                .isEqualTo(Index.of(4));
        assertThat(
                        SnapshotPositions.compactionIndex(
                                tail(1, four - 1), LogLimit.NONE, log, eight, before))
                .isEqualTo(Index.of(7));
        assertThat(
                        SnapshotPositions.compactionIndex(
                                tail(6, 2 * four), LogLimit.NONE, log, eight, before))
                .isEqualTo(Index.of(2));
        assertThat(
                        SnapshotPositions.compactionIndex(
                                tail(1, four), LogLimit.NONE, log, eight, Optional.empty()))
                .isEqualTo(Index.of(7));
        Log beyond = log.compactUpTo(Index.of(5));
        assertThat(
                        SnapshotPositions.compactionIndex(
                                tail(1, four), LogLimit.NONE, beyond, eight, before))
                .isEqualTo(Index.of(7));
        Log at = log.compactUpTo(Index.of(4));
        assertThat(
                        SnapshotPositions.compactionIndex(
                                tail(1, four), LogLimit.NONE, at, eight, before))
                .isEqualTo(Index.of(4));
    }

    /** A reference implementation, which keeps one more entry for as long as it fits. */
    private static Index oneByOne(Log log, Index at, int tailEntries, int tailBytes) {
        Index cut = at;
        long bytes = 0;
        while (cut.isAfter(log.base().index()) && at.minus(cut) < tailEntries) {
            bytes += log.entry(cut).sizeBytes();
            if (bytes > tailBytes) break;
            cut = Index.of(cut.value() - 1);
        }
        return cut;
    }
}
