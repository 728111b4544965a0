package io.ringfence.internal.replica.entity.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.entity.internal.Idempotent;
import io.ringfence.internal.replica.entity.levels.EntityPages;
import io.ringfence.internal.replica.entity.levels.IdempotencyRecord;
import io.ringfence.internal.replica.entity.levels.Segment;
import io.ringfence.internal.replica.entity.levels.SegmentLayout;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How the records of idempotency keys are found. */
class SegmentCacheTest {
    private static final int KEYS = 4_000;

    private static EntityDirectory directory;
    private static SegmentLayout layout;

    @BeforeAll
    static void storeRecords(@TempDir Path data) {
        try (StoredReplica replica = new StoredReplica(data)) {
            EntityMap state = replica.files.empty();
            for (int n = 0; n < KEYS; n++) {
                state = state.withOnly(id(n), IdempotencyRecord.of(hash(n), 0, 1, n, new byte[0]));
            }
            replica.snapshot(state.merged());
            directory = replica.directory;
            layout = replica.files.current().layout();
        }
    }

    private static String id(int n) {
        return StoredReplica.id(n % 100);
    }

    private static String hash(int n) {
        return Idempotent.of("", "key " + n).hash();
    }

    private static byte[] key(int n) {
        return EntityPages.key(IdempotencyRecord.keyOf(id(n), hash(n)));
    }

    /** Has room for the indexes, and for a little more than that many bits of each key. */
    private static SegmentCache cache(int bitsPerKey, SegmentCache previous) {
        long indexBytes = layout.segments().stream().mapToLong(Segment::indexBytes).sum();
        long bytes = indexBytes + KEYS * (2L * bitsPerKey + 1) / 2 / Byte.SIZE;
        SegmentCache cache = new SegmentCache(layout, directory, bytes / 2, previous);
        assertThat(cache.fits(bytes / 2)).isTrue();
        return cache;
    }

    private static double percentOfNewKeysThatNeedTheDisk(SegmentCache cache) {
        return IntStream.range(KEYS, 2 * KEYS).filter(n -> !cache.lacksRecord(key(n))).count()
                * 100.0
                / KEYS;
    }

    @ParameterizedTest
    @CsvSource({"20, 2", "6, 10", "3, 30", "0, 100"})
    void filtersShareTheHeapAndHideNoRecord(int bitsPerKey, double percentMax) {
        SegmentCache cache = cache(bitsPerKey, null);

        for (int n = 0; n < KEYS; n++) {
            assertThat(cache.lacksRecord(key(n))).isFalse();
            assertThat(new IdempotencyRecord(hash(n), cache.record(key(n))).digest()).isEqualTo(n);
        }

        assertThat(cache.record(key(KEYS))).isNull();
        assertThat(percentOfNewKeysThatNeedTheDisk(cache)).isLessThanOrEqualTo(percentMax);
    }

    @Test
    void aSnapshotBuildsFiltersOnlyWhereKeysAreLookedUp() {
        SegmentCache previous = new SegmentCache(SegmentLayout.EMPTY, directory, 1 << 20, null);
        SegmentCache next = cache(20, previous);
        next.succeed(previous);
        assertThat(percentOfNewKeysThatNeedTheDisk(next)).isGreaterThan(90);

        assertThat(percentOfNewKeysThatNeedTheDisk(previous)).isZero();
        next.succeed(previous);
        assertThat(percentOfNewKeysThatNeedTheDisk(next)).isLessThan(2);
    }
}
