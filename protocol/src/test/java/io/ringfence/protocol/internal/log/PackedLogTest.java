package io.ringfence.protocol.internal.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Logs whose older entries are kept as bytes. */
class PackedLogTest {
    private final TextFormat format = new TextFormat();

    /** A log, and the entries that it should have. */
    private record Version(Log log, List<Entry> entries) {}

    private List<Entry> following(Log log, long epoch, int count, int bytes) {
        List<Entry> entries = new ArrayList<>();
        for (int i = 1; i <= count; i++) {
            EntryId id = EntryId.of(epoch, log.lastId().index().value() + i);
            Entry entry =
                    Entry.of(id, epoch, new Content.Command(Payload.utf8(id + "x".repeat(bytes))));
            entry.encoded(format);
            entries.add(entry);
        }
        return entries;
    }

    private static List<Entry> all(Log log) {
        return log.range(log.base().index().next(), log.lastId().index());
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void everyVersionKeepsItsEntriesThroughAppendsAndCuts(long seed) {
        SplittableRandom chance = new SplittableRandom(seed);
        List<Version> versions = new ArrayList<>(List.of(new Version(Log.EMPTY, List.of())));
        for (int step = 1; step <= 120; step++) {
            Version from = versions.get(Math.max(0, versions.size() - 1 - chance.nextInt(3)));
            versions.add(next(from, step, chance));
        }
        for (Version each : versions) {
            assertThat(all(each.log()).equals(each.entries())).as("%s", each.log()).isTrue();
            assertThat(each.log().sizeBytes())
                    .isEqualTo(each.entries().stream().mapToLong(Entry::sizeBytes).sum());
        }
        assertThat(format.decoded()).isPositive();
    }

    private Version next(Version from, int epoch, SplittableRandom chance) {
        Log log = from.log();
        int cut = chance.nextInt(log.size() + 1);
        Index at = log.base().index().plus(cut);
        int kind = chance.nextInt(12);
        if (kind == 0) return new Version(log.truncateAfter(at), from.entries().subList(0, cut));
        if (kind == 1) {
            return new Version(log.compactUpTo(at), from.entries().subList(cut, log.size()));
        }
        if (kind == 2) return new Version(Log.after(log.origin()).append(all(log)), from.entries());
        int count =
                chance.nextBoolean()
                        ? Segment.SIZE - (int) (log.lastId().index().value() % Segment.SIZE)
                        : chance.nextInt(900);
        List<Entry> more = following(log, epoch, count, kind == 3 ? 1_500 : 10);
        List<Entry> entries = new ArrayList<>(from.entries());
        entries.addAll(more);
        if (kind == 4) log.append(more);
        return new Version(log.append(more), entries);
    }

    @Test
    void olderEntriesAreBytesAndNewOnesAreObjects() {
        List<Entry> entries = following(Log.EMPTY, 1, 5_000, 10);
        Log log = Log.EMPTY.append(entries);
        assertThat(log.entry(Index.of(1))).isEqualTo(entries.get(0)).isNotSameAs(entries.get(0));
        assertThat(log.entry(Index.of(4_000))).isSameAs(entries.get(3_999));
    }

    @Test
    void entriesThatAreSentAgainAreRecognizedWithoutDecodingEach() {
        List<Entry> entries = following(Log.EMPTY, 1, 5_000, 10);
        Log log = Log.EMPTY.append(entries);
        assertThat(log.countHeld(entries.subList(0, 1_000))).isEqualTo(1_000);
        assertThat(format.decoded()).isEqualTo(2);

        Log shorter = log.truncateAfter(Index.of(600));
        Log other = shorter.append(following(shorter, 2, 1_000, 10));
        assertThat(shorter.countHeld(entries.subList(0, 1_000))).isEqualTo(600);
        assertThat(other.countHeld(entries.subList(0, 1_000))).isEqualTo(600);
    }

    @Test
    void aLeaderAdoptsItsReplicasLogWithoutDecodingIt() {
        Log replica = Log.EMPTY.append(following(Log.EMPTY, 1, 5_000, 10));
        Log leader = Log.EMPTY.append(LogSlice.copyOf(replica.localSlice(Index.of(1), 10, 1_000)));
        assertThat(format.decoded()).isZero();
        assertThat(leader).isEqualTo(replica);
    }
}
