package io.ringfence.internal.replica.entity.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.persistence.internal.snapshot.ChunkedSnapshot;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.effects.StateUnavailable;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pcollections.TreePMap;

/** The states of entities over real files. */
class EntityMapTest {
    private static final List<String> PREFIXES =
            List.of("a/", "a/\0", "b/é", "b/😀", "b/\ud83d", "b/?", "b/\uffee");

    @TempDir Path data;
    private StoredReplica replica;

    private record Write(String id, Optional<Payload> value) {
        static Write random(Random random) {
            byte[] value = new byte[random.nextInt(50) == 0 ? 9_000 : 1 + random.nextInt(300)];
            random.nextBytes(value);
            return new Write(
                    anyId(random),
                    Optional.of(Payload.wrap(value)).filter(any -> random.nextInt(4) > 0));
        }
    }

    /** A state with the plain map that it has to equal, after that many writes. */
    private record Pair(EntityMap state, TreePMap<String, Payload> plain, int writes) {
        Pair(EntityMap empty) {
            this(empty, TreePMap.empty(), 0);
        }

        Pair after(Write write) {
            return new Pair(
                    state.with(write.id(), write.value().map(Payload::toByteArray).orElse(null)),
                    write.value()
                            .map(value -> plain.plus(write.id(), value))
                            .orElseGet(() -> plain.minus(write.id())),
                    writes + 1);
        }

        Pair upTo(List<Write> log, int end) {
            Pair pair = this;
            while (pair.writes < end) pair = pair.after(log.get(pair.writes));
            return pair;
        }

        void check(String id) {
            assertThat(Optional.ofNullable(state.get(id)).map(Payload::wrap))
                    .isEqualTo(Optional.ofNullable(plain.get(id)));
        }

        void checkFrom(String id) {
            List<Map.Entry<String, Payload>> found = new ArrayList<>();
            state.from(id)
                    .forEachRemaining(
                            each ->
                                    found.add(
                                            Map.entry(
                                                    each.getKey(), Payload.wrap(each.getValue()))));
            assertThat(found).isEqualTo(List.copyOf(plain.tailMap(id).entrySet()));
        }
    }

    private static String anyId(Random random) {
        return PREFIXES.get(random.nextInt(PREFIXES.size())) + random.nextInt(40);
    }

    private static List<Write> log(Random random, int writes) {
        return Stream.generate(() -> Write.random(random)).limit(writes).toList();
    }

    @BeforeEach
    void start() {
        replica = new StoredReplica(data);
    }

    @AfterEach
    void stop() {
        replica.close();
    }

    @ParameterizedTest
    @CsvSource({"1, 4, false", "2, 4, true", "3, 0, true", "4, 32, true", "5, 64, false"})
    void equalsAPlainMapThroughSwitchesResetsAndAdoptions(
            int seed, long keptKibibytes, boolean merged) {
        // With the larger limits, some or all of the files have their pages cached.
        replica.files.limitHeap(keptKibibytes << 10);
        Random random = new Random(seed);
        List<Write> log = log(random, 1_000);
        Pair leader = new Pair(merged ? replica.files.empty().merged() : replica.files.empty());
        Pair applied = leader;
        Pair stored = leader;
        List<Pair> old = new ArrayList<>();
        replica.snapshot(stored.state());
        for (Write write : log) {
            leader = leader.after(write);
            old.add(leader);
            switch (random.nextInt(100)) {
                case 0 -> {
                    stored = applied;
                    replica.snapshot(stored.state());
                }
                case 1 -> applied = new Pair(replica.restore(), stored.plain(), stored.writes());
                case 2 -> applied = leader;
                case 3 -> leader = applied.upTo(log, leader.writes());
                case 4 -> leader.checkFrom(anyId(random));
                default -> applied = applied.upTo(log, leader.writes() - random.nextInt(40));
            }
            leader.check(anyId(random));
            applied.check(anyId(random));
            givesItsOwnResultOrFails(old.get(random.nextInt(old.size())), anyId(random), stored);
        }
    }

    private static void givesItsOwnResultOrFails(Pair old, String id, Pair stored) {
        try {
            old.check(id);
        } catch (StateUnavailable e) {
            assertThat(old.writes()).isLessThan(stored.writes());
        }
    }

    @Test
    void aScanOrdersIdsOfAllLengthsAndTakesTheNewestChange() {
        Random random = new Random(1);
        Pair pair = new Pair(EntityMap.empty());
        for (int n = 0; n < 6_000; n++) {
            StringBuilder id = new StringBuilder("k".repeat(random.nextInt(16)));
            random.ints(random.nextInt(5), 0, 4)
                    .forEach(letter -> id.append("\1kl€".charAt(letter)));
            if (id.isEmpty()) continue;
            pair = pair.after(new Write(id.toString(), Write.random(random).value()));
            // Some of these scans reuse the sorting of the previous one.
            if (n % 1_500 == 0) pair.checkFrom(id.toString());
        }

        pair.checkFrom("");
        pair.checkFrom("kkkkkkk\1");
    }

    @Test
    void aStateCannotBeReadOverAnOlderFileThanItNeeds() {
        replica.files.limitHeap(0);
        EntityMap first = replica.files.empty().with("a", new byte[] {1});
        ChunkedSnapshot before = replica.snapshot(first);
        EntityMap second = first.with("a", new byte[] {2});
        replica.record(replica.prepare(second));

        replica.record(before);

        assertThat(replica.restore().get("a")).containsExactly(1);
        assertThat(second.isReadable()).isFalse();
        assertThatThrownBy(() -> second.get("a")).isInstanceOf(StateUnavailable.class);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void replicasThatTookDifferentSnapshotsWriteEqualBytes(boolean activatesSegments) {
        List<Write> log = log(new Random(1), 1_000);
        Set<String> digests = new HashSet<>();
        for (int every : List.of(100, 250, 1_000)) {
            try (StoredReplica other = new StoredReplica(data.resolve("every" + every))) {
                Pair pair = new Pair(other.files.empty());
                for (int at = 1; at <= log.size(); at++) {
                    pair = pair.upTo(log, at);
                    if (at == 300 && activatesSegments) {
                        pair = new Pair(pair.state().merged(), pair.plain(), at);
                    }
                    if (at % every == 0) other.snapshot(pair.state());
                    if (at % every == 0 && every == 250) {
                        pair = new Pair(other.restart(), pair.plain(), at);
                    }
                }
                digests.add(other.newest.digest());
                new Pair(other.restart(), pair.plain(), pair.writes()).checkFrom("");
            }
        }
        assertThat(digests).hasSize(1);
    }

    @Test
    void aScanContinuesInTheNextTable() {
        List<Write> log = log(new Random(1), 1_000);
        List<Pair> pairs = new ArrayList<>(List.of(new Pair(replica.files.empty().merged())));
        for (int n = 1; n <= 10; n++) pairs.add(pairs.get(n - 1).upTo(log, n * 100));
        replica.snapshot(pairs.get(1).state());
        Iterator<Map.Entry<String, byte[]>> scan = pairs.get(10).state().from("");

        int read = 0;
        for (Map.Entry<String, Payload> expected : pairs.get(10).plain().entrySet()) {
            Map.Entry<String, byte[]> next = scan.next();
            assertThat(Map.entry(next.getKey(), Payload.wrap(next.getValue()))).isEqualTo(expected);
            if (++read % 30 == 0) replica.snapshot(pairs.get(1 + read / 30).state());
        }

        assertThat(scan).isExhausted();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aLeadersHeapStaysLevelThroughTenSnapshots(boolean adopts) {
        EntityMap leader = replica.files.empty();
        EntityMap applied = leader;
        long oneRoundBytes = 0;
        for (int round = 0; round < 10; round++) {
            for (int n = 0; n < 1_000; n++) {
                leader = leader.with(n + "/" + round, new byte[20]);
                applied = adopts ? leader : applied.with(n + "/" + round, new byte[20]);
            }
            if (round == 0) oneRoundBytes = leader.heapBytes();
            assertThat(leader.heapBytes()).isBetween(oneRoundBytes, oneRoundBytes * 3 / 2);
            replica.snapshot(applied);
            assertThat(applied.heapBytes())
                    .as("without a further write")
                    .isLessThan(oneRoundBytes / 3);
        }
    }

    /** The replica lags, so a snapshot ends between the decision on a change and its entry. */
    @Test
    void aLeaderAndItsReplicaHoldEachChangeOnceAndASnapshotFreesItForBoth() {
        EntityMap leader = replica.files.empty();
        EntityMap applied = leader;
        int lag = 100;
        for (int n = 0; n < 3_000 + lag; n++) {
            leader.with("rejected", new byte[n % 2 * 500 + 1]);
            if (n < 3_000) leader = leader.with("e" + n, new byte[20]);
            if (n >= lag) applied = applied.with("e" + (n - lag), new byte[20]);
            if (n == 1_000 || n == 2_000) replica.snapshot(applied);
        }

        assertThat(leader.inHeap())
                .map(ChangeLayer::log)
                .hasSizeGreaterThan(3)
                .isEqualTo(applied.inHeap().stream().map(ChangeLayer::log).toList());
        replica.snapshot(applied);
        assertThat(leader.inHeap()).hasSize(1);
        assertThat(leader).isEqualTo(applied);
    }

    @Test
    void aFewBusyEntitiesAreNeverReadFromTheFile() {
        EntityMap state = replica.files.empty();
        for (int n = 0; n < 1_000; n++) state = state.with("busy/" + n % 10, new byte[100]);
        replica.snapshot(state);

        assertThat(state.with("other", new byte[1]).isInMemory("busy/0")).isTrue();
    }

    @Test
    void growthIsTheDifferenceOfTheEncodedSizes() {
        replica.snapshot(replica.files.empty().with("a", new byte[10]));
        EntityMap before = replica.restart();

        assertThat(before.growthBytes(before)).isZero();
        assertThat(before.with("a", new byte[10]).growthBytes(before)).isZero();
        assertThat(before.with("a", new byte[13]).growthBytes(before)).isEqualTo(3);
        assertThat(before.with("a", null).growthBytes(before)).isEqualTo(-11);
        assertThat(before.with("b", new byte[4]).growthBytes(before)).isEqualTo(5);
    }
}
