package io.ringfence.internal.replica.entity.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.entity.internal.encoding.Frames;
import io.ringfence.internal.replica.entity.levels.Cursor;
import io.ringfence.internal.replica.entity.levels.IdempotencyRecord;
import io.ringfence.internal.replica.entity.levels.Segment;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The records of idempotency keys in a replica's segments. Each write takes a millisecond. */
class StoredKeysTest {
    private static final byte[] STATE = {1};

    @TempDir Path data;
    private StoredReplica replica;
    private EntityMap state;
    private long now;

    @BeforeEach
    void start() {
        replica = new StoredReplica(data.resolve("r1"));
        state = replica.files.empty();
    }

    @AfterEach
    void stop() {
        replica.close();
    }

    private static String hash(long number) {
        return "%016d".formatted(number);
    }

    private IdempotencyRecord next(long number, long windowMillis) {
        now++;
        return IdempotencyRecord.of(hash(number), now, now + windowMillis, number, new byte[40]);
    }

    private void write(String id, long number, long windowMillis) {
        state = state.with(id, STATE, SideChanges.NONE.with(next(number, windowMillis)));
    }

    private void restart() {
        replica.snapshot(state);
        state = replica.restart();
    }

    private boolean has(String id, long number) {
        return state.get(IdempotencyRecord.keyOf(id, hash(number))) != null;
    }

    private long storedRecords() {
        return replica.segments().stream()
                .filter(Segment::hasRecords)
                .mapToLong(Segment::entries)
                .sum();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void noKeyIsLostWithinItsWindowAndReplicasWriteEqualSegments(int seed) {
        Random random = new Random(seed);
        Map<String, IdempotencyRecord> model = new HashMap<>();
        try (StoredReplica other = new StoredReplica(data.resolve("r2"))) {
            EntityMap ofOther = other.files.empty();
            for (int i = 1; i <= 6_000; i++) {
                String id = "e/" + random.nextInt(60);
                IdempotencyRecord added = next(random.nextInt(100), id.endsWith("7") ? 4_000 : 900);
                String key = IdempotencyRecord.keyOf(id, added.hash());
                if (model.containsKey(key) && model.get(key).expiryMillis() > now) {
                    assertThat(state.get(key)).isEqualTo(model.get(key).value());
                    continue;
                }
                byte[] found = state.get(key);
                assertThat(found == null || new IdempotencyRecord("", found).expiryMillis() <= now)
                        .isTrue();
                model.put(key, added);
                state = state.with(id, STATE, SideChanges.NONE.with(added));
                ofOther = ofOther.with(id, STATE, SideChanges.NONE.with(added));
                if (random.nextInt(300) == 0) restart();
                if (random.nextInt(900) == 0) other.snapshot(ofOther);
            }

            assertThat(replica.snapshot(state).digest())
                    .isEqualTo(other.snapshot(ofOther).digest());
            assertThat(storedRecords()).isLessThan(model.size());
            assertThat(state.from("")).toIterable().hasSize(60);
        }
    }

    @Test
    void expiredKeysLeaveTheDiskAlsoIfTheirEntitiesGetNoFurtherCommand() {
        for (int n = 0; n < 12_000; n++) write("e/" + (100_000 + n), n, 1_500);
        restart();

        assertThat(storedRecords()).isBetween(1_500L, 3_000L);
        assertThat(IntStream.range(10_500, 12_000)).allMatch(n -> has("e/" + (100_000 + n), n));
    }

    @Test
    void aPurgeRemovesTheExpiredKeysAndTheEarlierKeysOfErasedEntities() {
        List<String> neighbours = List.of("e/a", "e/ab", "e/c", "e/b\0", "e/" + "ü".repeat(300));
        for (int n = 0; n < 200; n++) {
            write("e/b", n, 1_000_000);
            write("e/old", n, 5_000);
            for (String id : neighbours) write(id, n, 1_000_000);
        }
        state = state.withOnly("e/b", IdempotencyRecord.mark(now));
        restart();
        write("e/b", 200, 1_000_000);
        state = state.withOnly("", IdempotencyRecord.mark(now + 5_000)).merged();
        restart();

        assertThat(has("e/b", 200)).isTrue();
        assertThat(neighbours).allMatch(id -> IntStream.range(0, 200).allMatch(n -> has(id, n)));
        assertThat(storedRecords()).isEqualTo(200L * neighbours.size() + 1);
    }

    @Test
    void keysFollowTheirEntitiesIntoAnotherPartition() {
        for (String id : List.of("e/a", "e/b", "e/bb")) write(id, 1, 1_000);
        restart();
        var all = new EntityBackup.Entries(6, replica.files.current().from(Frames.NONE));

        assertThat(
                        EntityBackup.merge(List.of(all), "e/b"::equals).run().stream(
                                any -> true, Cursor::id))
                .containsExactly("e/b", IdempotencyRecord.keyOf("e/b", hash(1)));
    }

    @Test
    void keysLeaveTheEntitiesInMemoryAndMostNewKeysNeedNoRead() {
        for (int n = 0; n < 1_500; n++) write("e/" + n % 10, n, 1_000_000);
        restart();
        List<String> fresh = new ArrayList<>();
        for (int n = 0; n < 1_000; n++) {
            fresh.add(IdempotencyRecord.keyOf("e/" + n % 10, hash(n).substring(0, 15) + "x"));
        }

        assertThat(fresh).allMatch(key -> state.get(key) == null);
        assertThat(state.get("e/1")).isEqualTo(STATE);
        assertThat(IntStream.range(0, 10)).allMatch(n -> state.isInMemory("e/" + n));
        assertThat(fresh.stream().filter(state::isInMemory).count()).isGreaterThan(900);
        assertThat(IntStream.range(0, 1_500)).allMatch(n -> has("e/" + n % 10, n));
    }
}
