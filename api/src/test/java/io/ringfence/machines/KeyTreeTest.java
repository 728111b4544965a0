package io.ringfence.machines;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.machines.RegistryReply.Value;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KeyTreeTest {
    private static final String LETTERS = "\0ab/\u00ff\u0100\ud83d\uffff";

    private final SplittableRandom chance = new SplittableRandom(1);

    private String anyKey() {
        StringBuilder key =
                new StringBuilder(chance.nextInt(4) == 0 ? "a/long/common/prefix/" : "");
        for (int i = chance.nextInt(5); i >= 0; i--) {
            key.append(LETTERS.charAt(chance.nextInt(LETTERS.length())));
        }
        return key.toString();
    }

    private Value anyValue(long version) {
        byte[] bytes = new byte[chance.nextInt(50) == 0 ? 2_000 : chance.nextInt(8)];
        chance.nextBytes(bytes);
        return new Value(Index.of(version), Payload.wrap(bytes));
    }

    private void assertSame(KeyTree tree, NavigableMap<String, Value> model) {
        assertThat(tree.size()).isEqualTo(model.size());
        assertThat(new ArrayList<>(tree.entrySet())).isEqualTo(new ArrayList<>(model.entrySet()));
        String from = anyKey();
        boolean inclusive = chance.nextBoolean();
        List<Map.Entry<String, Value>> tail = new ArrayList<>();
        tree.from(from, inclusive).forEach(tail::add);
        assertThat(tail).isEqualTo(new ArrayList<>(model.tailMap(from, inclusive).entrySet()));
    }

    @Test
    void theTreeBehavesLikeATreeMapAndKeepsItsEarlierVersions() {
        KeyTree tree = KeyTree.EMPTY;
        TreeMap<String, Value> model = new TreeMap<>();
        List<Map.Entry<KeyTree, TreeMap<String, Value>>> versions = new ArrayList<>();
        for (int step = 1; step <= 60_000; step++) {
            String key = anyKey();
            assertThat(tree.get(key)).isEqualTo(model.get(key));
            if (chance.nextInt(10) < (step / 15_000 % 2 == 0 ? 8 : 2)) {
                model.put(key, anyValue(step));
                tree = tree.plus(key, model.get(key));
            } else {
                String gone = Objects.requireNonNullElse(model.ceilingKey(key), key);
                model.remove(gone);
                tree = tree.minus(gone);
            }
            if (step % 1_000 == 0) versions.add(Map.entry(tree, new TreeMap<>(model)));
        }
        versions.forEach(each -> assertSame(each.getKey(), each.getValue()));
    }

    @Test
    void writesWithoutReadsBetweenThemKeepTheirOrderAndEveryEarlierVersion() {
        KeyTree tree = KeyTree.EMPTY;
        TreeMap<String, Value> model = new TreeMap<>();
        List<Map.Entry<KeyTree, TreeMap<String, Value>>> versions = new ArrayList<>();
        String key = anyKey();
        for (int step = 1; step <= 30_000; step++) {
            if (chance.nextInt(4) > 0) key = anyKey();
            model.put(key, anyValue(step));
            tree = tree.plus(key, model.get(key));
            if (chance.nextInt(3 * KeyWrites.WRITES_MAX) == 0) {
                assertThat(tree).hasSize(model.size());
            }
            if (step % 499 == 0) versions.add(Map.entry(tree, new TreeMap<>(model)));
        }
        assertThat(tree.height()).isGreaterThan(2);
        versions.forEach(each -> assertSame(each.getKey(), each.getValue()));
    }

    @Test
    void twoWritesToOneVersionDoNotSeeEachOther() {
        Value first = anyValue(1);
        Value left = anyValue(2);
        Value right = anyValue(3);
        KeyTree stored = KeyTree.EMPTY.plus("a", first).plus("b", first);
        assertThat(stored).hasSize(2);
        KeyTree shared = stored.plus("c", first);

        assertThat(shared.plus("a", left)).isEqualTo(Map.of("a", left, "b", first, "c", first));
        assertThat(shared.plus("b", right)).isEqualTo(Map.of("a", first, "b", right, "c", first));
        assertThat(shared).isEqualTo(Map.of("a", first, "b", first, "c", first));
        assertThat(stored).isEqualTo(Map.of("a", first, "b", first));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 24, 25, 600, 601, 15_001})
    void aBuiltTreeHasItsKeysAndShrinksWhenTheyAreDeleted(int size) {
        TreeMap<String, Value> model = new TreeMap<>();
        for (int i = 0; i < size; i++) model.put("k" + i, anyValue(i + 1));
        KeyTree.Builder builder = new KeyTree.Builder();
        model.forEach(builder::add);
        KeyTree tree = builder.build();
        assertSame(tree, model);
        for (int i = 0; i < size; i++) {
            if (i % 2_000 == 0) continue;
            model.remove("k" + i);
            tree = tree.minus("k" + i);
        }
        assertSame(tree, model);
        assertThat(tree.height()).isEqualTo(1);
    }

    @Test
    void theBuilderAcceptsKeysInAnyOrder() {
        TreeMap<String, Value> model = new TreeMap<>();
        KeyTree.Builder builder = new KeyTree.Builder();
        for (int i = 1; i <= 2_000; i++) {
            String key = anyKey();
            model.put(key, anyValue(i));
            builder.add(key, model.get(key));
        }
        assertSame(builder.build(), model);
    }

    @Test
    void aFullNodeHoldsKeysOfTheLargestSize() {
        KeyTree tree = KeyTree.EMPTY;
        for (int i = 100; i < 200; i++) {
            tree = tree.plus("x".repeat(RegistryCommand.KEY_BYTES_MAX - 3) + i, anyValue(i));
        }
        assertThat(tree).hasSize(100);
    }
}
