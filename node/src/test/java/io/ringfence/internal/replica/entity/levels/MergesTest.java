package io.ringfence.internal.replica.entity.levels;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class MergesTest {
    private static final Merges.Sizes SMALL = new Merges.Sizes(1 << 10, 4 << 10, 16 << 10);

    private final Random random = new Random(1);
    private final ChangeHistory history = new ChangeHistory();
    private final MemorySegments replica = new MemorySegments(SMALL);

    enum Keys {
        RANDOM,
        ASCENDING,
        DESCENDING,
        HOT,
        LONG;

        String id(int n, Random random) {
            return switch (this) {
                case RANDOM -> numbered(random.nextInt(100_000));
                case ASCENDING -> numbered(n);
                case DESCENDING -> numbered(99_999 - n);
                case HOT -> numbered(random.nextInt(random.nextInt(3) == 0 ? 100_000 : 20));
                case LONG -> "é".repeat(random.nextInt(3) * 150) + random.nextInt(1_000);
            };
        }
    }

    private static String numbered(int n) {
        return "e/" + (100_000 + n);
    }

    private byte[] value(int bytes) {
        byte[] value = new byte[bytes];
        random.nextBytes(value);
        return value;
    }

    private void fill(Keys keys, int count) {
        for (int n = 0; n < count; n++) history.put(keys.id(n, random), value(100));
    }

    @Test
    void theStepsOfOneSnapshotTakeLittleMoreRoomThanTheirResult() {
        for (int n = 0; n < 1_000; n++) history.put(numbered(n % 120), value(100));

        long bytes = replica.after(history).layout.bytes();

        assertThat(replica.writtenBytes).isGreaterThan(5 * bytes);
        assertThat(replica.peakBytes).isLessThan(bytes * 5 / 4);
    }

    /** The larger segments have several pages. */
    @ParameterizedTest
    @CsvSource({
        "RANDOM, 1",
        "ASCENDING, 1",
        "DESCENDING, 1",
        "HOT, 1",
        "LONG, 1",
        "RANDOM, 12",
        "LONG, 12"
    })
    void layoutsEqualAPlainMapAndEachOtherWhereverSnapshotsAreTaken(Keys keys, int scale) {
        Merges.Sizes sizes = new Merges.Sizes(scale << 10, scale << 12, scale << 14);
        MemorySegments often = new MemorySegments(sizes);
        MemorySegments seldom = new MemorySegments(sizes);
        List<String> used = new ArrayList<>();
        for (int n = 1; n <= 3_000; n++) {
            used.add(keys.id(n, random));
            String earlier = used.get(random.nextInt(used.size()));
            if (n % 1_100 == 0 || n == 1_101) history.mergeFully();
            else if (random.nextInt(5) == 0) history.delete(earlier);
            else {
                history.put(
                        used.get(n - 1),
                        value(random.nextInt(200) == 0 ? 9_000 : 1 + random.nextInt(100 * scale)));
            }
            if (random.nextInt(20) == 0) often.after(history);
            if (random.nextInt(300) > 0 && n < 3_000) continue;
            assertThat(seldom.after(history).head()).isEqualTo(often.after(history).head());
            assertThat(often.from(earlier)).isEqualTo(history.from(earlier));
            assertOrdered(often.layout);
        }
        MemorySegments once = new MemorySegments(sizes).after(history);

        assertThat(once.from("")).isEqualTo(history.from(""));
        assertThat(once.head()).isEqualTo(often.head());
        for (Segment each : once.layout.segments()) {
            assertThat(once.bytesOf(each)).isEqualTo(often.bytesOf(each));
        }
    }

    private static void assertOrdered(SegmentLayout layout) {
        assertThat(layout.segments().stream().map(each -> each.born() + "-" + each.number()))
                .doesNotHaveDuplicates();
        for (Level level : layout.levels()) {
            byte[] before = Level.START;
            for (Segment each : level.segments()) {
                assertThat(Arrays.compareUnsigned(before, each.first())).isNegative();
                before = each.last();
            }
        }
    }

    @ParameterizedTest
    @EnumSource(Keys.class)
    void segmentsAreNeitherManyNorLarge(Keys keys) {
        fill(keys, 3_000);

        for (Level level : replica.after(history).layout.levels()) {
            assertThat((long) level.segments().size())
                    .isLessThan(3 + level.bytes() / (SMALL.segmentBytes() / 2));
            assertThat(level.segments())
                    .allMatch(each -> each.pageBytes() < SMALL.segmentBytes() * 3 / 2 + 800);
        }
    }

    @Test
    void aColdRangeIsNotRewritten() {
        fill(Keys.ASCENDING, 3_000);
        history.mergeFully();
        List<Segment> before = replica.after(history).layout.segments();

        for (int n = 0; n < 2_000; n++) {
            history.put(numbered(1_500 + random.nextInt(100)), value(100));
        }

        List<Segment> kept = new ArrayList<>(replica.after(history).layout.segments());
        kept.retainAll(before);
        assertThat(kept).hasSizeBetween(before.size() * 9 / 10, before.size() - 1);
    }

    /** Each round has four times the entities of the one before. */
    @ParameterizedTest
    @EnumSource(names = {"RANDOM", "ASCENDING", "DESCENDING"})
    void levelsAndWrittenBytesGrowWithTheLogarithmOfTheState(Keys keys) {
        for (int round = 1; round <= 4; round++) {
            int from = history.size();
            long before = replica.writtenBytes;
            for (int n = from; n < 64 << (2 * round); n++) {
                history.put(keys.id(n, random), value(100));
            }

            replica.after(history);

            assertThat(replica.layout.levels().size()).isLessThanOrEqualTo(2 + round);
            assertThat((replica.writtenBytes - before) / (110.0 * (history.size() - from)))
                    .isLessThan(4.0 * round);
        }
    }

    @ParameterizedTest
    @CsvSource({"RANDOM, 0", "ASCENDING, 0", "DESCENDING, 0", "RANDOM, 1"})
    void deletingOrShrinkingMostEntitiesFreesTheirSpace(Keys order, int leftBytes) {
        for (int n = 0; n < 4_000; n++) history.put(Keys.RANDOM.id(n, random), value(200));
        long before = replica.after(history).layout.bytes();
        List<String> ids = new ArrayList<>(history.plain.keySet());
        if (order == Keys.RANDOM) Collections.shuffle(ids, random);
        if (order == Keys.DESCENDING) Collections.reverse(ids);

        for (int n = 0; n < ids.size(); n++) {
            if (n % 20 > 0) history.put(ids.get(n), value(leftBytes));
        }

        assertThat(replica.after(history).layout.bytes())
                .isLessThan(2 * history.liveBytes())
                .isLessThan(before / 4);
    }

    /** The smaller state never reaches the size of a step. */
    @ParameterizedTest
    @CsvSource({"2000, 3000", "20, 300"})
    void deletingAFewLargeEntitiesAmongManySmallOnesFreesTheirSpace(int small, int largeBytes) {
        for (int n = 0; n < small; n++) {
            history.put(numbered(n), value(n % 10 == 0 ? largeBytes : 5));
        }
        history.mergeFully();
        replica.after(history);
        List<Integer> large = new ArrayList<>(IntStream.range(0, small / 10).boxed().toList());
        Collections.shuffle(large, random);

        for (int n : large) history.delete(numbered(10 * n));

        assertThat(replica.after(history).layout.bytes()).isLessThan(2 * history.liveBytes());
    }

    @Test
    void aFullMergeLeavesNoReplacedOrDeletedKeyOrValue() {
        for (int n = 0; n < 2_000; n++) {
            history.put(Keys.RANDOM.id(n, random) + "secret", value(50));
            history.put(numbered(50 * n), "a secret".getBytes(StandardCharsets.US_ASCII));
        }
        for (String id : List.copyOf(history.plain.keySet())) {
            history.put(id, value(id.endsWith("secret") ? 0 : 8));
        }
        assertThat(text(replica.after(history))).contains("secret");

        history.mergeFully();

        assertThat(text(replica.after(history))).doesNotContain("secret");
        assertThat(replica.from("")).isEqualTo(history.from(""));
    }

    private static String text(MemorySegments stored) {
        return Stream.concat(
                        Stream.of(stored.head()),
                        stored.layout.segments().stream().map(stored::bytesOf))
                .map(bytes -> new String(bytes, StandardCharsets.ISO_8859_1))
                .collect(Collectors.joining());
    }
}
