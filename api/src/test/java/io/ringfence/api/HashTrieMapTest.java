package io.ringfence.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

class HashTrieMapTest {
    record State(HashTrieMap<String, String> notes) {}

    record Earlier(PMap<String, String> notes) {}

    /** "Aa" and "BB" have one hash code. */
    @Test
    void itBehavesLikeAHashMapAndKeepsItsEarlierVersions() {
        List<Object> keys =
                Arrays.asList(
                        null, "Aa", "BB", 97, 97L, 97.0, 'a', 0.0, -0.0, Double.NaN, List.of(1));
        SplittableRandom random = new SplittableRandom(1);
        Map<Object, Integer> model = new HashMap<>();
        HashTrieMap<Object, Integer> map = HashTrieMap.empty();
        for (int i = 0; i < 2_000; i++) {
            Object key = keys.get(random.nextInt(keys.size()));
            Integer value = i % 7 == 0 ? null : i;
            boolean removes = random.nextInt(3) == 0;

            HashTrieMap<Object, Integer> next = removes ? map.minus(key) : map.plus(key, value);

            assertThat(new HashMap<>(map)).isEqualTo(model);
            if (removes) model.remove(key);
            else model.put(key, value);
            for (Object each : keys) {
                assertThat(next.getOrDefault(each, -1)).isEqualTo(model.getOrDefault(each, -1));
            }
            map = next;
        }
    }

    @Test
    void aLargeSnapshotIsThatOfAHashTreePMapAndIsVerified() {
        Map<String, String> notes =
                IntStream.range(0, 20_000)
                        .boxed()
                        .collect(Collectors.toMap(i -> "k" + i, i -> "v".repeat(60)));
        State state = new State(HashTrieMap.from(notes));
        SnapshotCodec<State> codec = JsonCodec.snapshots(State.class);
        List<byte[]> records = new ArrayList<>();
        JsonCodec.snapshots(Earlier.class)
                .encode(new Earlier(HashTreePMap.from(notes)))
                .forEachRemaining(records::add);

        assertThat(codec.encode(state))
                .toIterable()
                .hasSizeGreaterThan(1)
                .containsExactlyElementsOf(records);
        codec.verify(state, records.iterator());
        assertThat(codec.decode(records.iterator())).isEqualTo(state);
        assertThatThrownBy(
                        () ->
                                codec.verify(
                                        new State(state.notes().plus("k7", "other")),
                                        records.iterator()))
                .isInstanceOf(IllegalArgumentException.class);
    }
}
