package io.ringfence.api.internal.values;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.pcollections.PMap;
import org.pcollections.TreePMap;

class MutationGuardTest {
    record State(Object part) {}

    record Added(String cart) {}

    static final class Counter {
        long count;
        transient long cached;

        @Override
        public String toString() {
            return "count " + count;
        }
    }

    record Case<T>(String name, T part, Consumer<T> change) {
        String content() {
            return Arrays.deepToString(new Object[] {part});
        }

        void run(MutationGuard guard) {
            guard.call(
                    "apply",
                    new State(part),
                    new Added("cart-9999"),
                    () -> {
                        change.accept(part);
                        return null;
                    });
        }
    }

    static Stream<Case<?>> changes() {
        PMap<String, List<String>> carts = TreePMap.empty();
        for (int i = 0; i < 10_000; i++) carts = carts.plus("cart-" + i, new ArrayList<>());
        return Stream.of(
                new Case<>(
                        "the HashMap State.part",
                        new HashMap<>(Map.of("a", 1)),
                        m -> m.put("a", 2)),
                new Case<>(
                        "the TreeMap State.part",
                        new TreeMap<>(Map.of("a", 1)),
                        m -> m.remove("a")),
                new Case<>("the HashSet State.part", new HashSet<>(Set.of("a")), s -> s.add("b")),
                new Case<>(
                        "the ArrayList State.part", Arrays.asList("a", "b"), Collections::reverse),
                new Case<>("the long[] State.part", new long[] {1, 2}, a -> a[1]++),
                new Case<>(
                        "the field State.part.count",
                        Optional.of(new Counter()),
                        c -> c.orElseThrow().count++),
                new Case<>(
                        "the ArrayList State.part[]", carts, m -> m.get("cart-9999").add("tea")));
    }

    @ParameterizedTest
    @MethodSource("changes")
    void aChangeInPlaceIsNamedAndUndone(Case<?> change) {
        String before = change.content();

        assertThatThrownBy(() -> change.run(new MutationGuard(true, true)))
                .hasMessageContaining("apply changed " + change.name() + " in place, for Added");

        assertThat(change.content()).isEqualTo(before);
    }

    @Test
    void aChangeBeforeAnExceptionIsUndoneToo() {
        Case<List<String>> change =
                new Case<>(
                        "",
                        new ArrayList<>(),
                        list -> {
                            list.add("a");
                            throw new IllegalStateException("sold out");
                        });

        assertThatThrownBy(() -> change.run(new MutationGuard(true, true)))
                .isInstanceOf(MutationGuard.Mutation.class);

        assertThat(change.part()).isEmpty();
    }

    @Test
    void cachesAreNoChange() {
        Counter counter = new Counter();
        new Case<>("", counter, c -> c.cached++).run(new MutationGuard(false, true));
        new Case<>("", counter, c -> c.count++).run(new MutationGuard(false, false));

        assertThat(List.of(counter.cached, counter.count)).containsExactly(1L, 1L);
    }

    @Test
    void aLaterChangeIsFoundByASampleAndThenNeverMadeAgain() {
        MutationGuard guard = new MutationGuard(true, true);
        List<String> part = new ArrayList<>();
        for (int i = 0; i < 1_000; i++) new Case<>("", part, list -> {}).run(guard);
        Case<List<String>> adding = new Case<>("", part, list -> list.add("a"));

        assertThatThrownBy(() -> IntStream.range(0, 2_001).forEach(i -> adding.run(guard)))
                .isInstanceOf(MutationGuard.Mutation.class);

        assertThat(part).as("the calls between two samples").isNotEmpty();
        assertThatThrownBy(() -> new Case<>("", part, List::clear).run(guard))
                .isInstanceOf(MutationGuard.Mutation.class);
        assertThat(part).isNotEmpty();
    }
}
