package io.ringfence.internal.replica.state;

import static io.ringfence.protocol.internal.log.Growth.GROWS;
import static io.ringfence.protocol.internal.log.Growth.NONE;
import static io.ringfence.protocol.internal.log.Growth.SHRINKS;
import static io.ringfence.protocol.internal.log.Growth.UNKNOWN;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.internal.log.Growth;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.AbstractList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntSupplier;
import org.junit.jupiter.api.Test;
import org.pcollections.PMap;
import org.pcollections.TreePMap;
import org.pcollections.TreePVector;
import scala.jdk.javaapi.CollectionConverters;

class StateComparisonTest {
    private static final PMap<String, String> ONE = TreePMap.singleton("a", "1");
    private static final PMap<String, String> TWO = ONE.plus("b", "2");

    private record Pair(Object left, Object right) {}

    @SuppressWarnings("UnusedVariable") // read by reflection
    private static class Base {
        Object items;
        long count;
    }

    private static final class Plain extends Base {
        Plain(Object items, long count) {
            this.items = items;
            this.count = count;
        }
    }

    /** Has a size, and fails when an element is read. */
    private static final class Unreadable extends AbstractList<String> {
        private final IntSupplier size;

        Unreadable(IntSupplier size) {
            this.size = size;
        }

        @Override
        public String get(int index) {
            throw new AssertionError("an element was read");
        }

        @Override
        public int size() {
            return size.getAsInt();
        }
    }

    private static Growth growth(Object before, Object after) {
        return StateComparison.of(before, after);
    }

    @Test
    void collectionsOfAnyKindAreComparedBySizeWhereverTheyAre() {
        List<Pair> smallAndLarge =
                List.of(
                        new Pair(ONE, TWO),
                        new Pair(Map.of(), new HashMap<>(ONE)),
                        new Pair(List.of(), TreePVector.singleton("a")),
                        new Pair(Set.of("a"), Set.of("a", "b")),
                        new Pair(new long[1], new long[2]),
                        new Pair(null, ONE),
                        new Pair(new Unreadable(() -> 1), new Unreadable(() -> 2)),
                        new Pair(
                                CollectionConverters.asScala(ONE),
                                CollectionConverters.asScala(TWO)));
        for (Pair sizes : smallAndLarge) {
            Object small = sizes.left();
            Object large = sizes.right();
            assertGrows(small, large);
            assertGrows(new Pair(ONE, new Pair(small, "a")), new Pair(ONE, new Pair(large, "b")));
            assertGrows(new Plain(small, 1), new Plain(large, 2));
            assertGrows(Optional.ofNullable(small), Optional.of(large));
        }
    }

    private static void assertGrows(Object small, Object large) {
        assertThat(growth(small, large)).isEqualTo(GROWS);
        assertThat(growth(large, small)).isEqualTo(SHRINKS);
    }

    @Test
    void numbersTimesAndShorterTextsAreNoGrowth() {
        assertThat(growth(TWO, TWO)).isEqualTo(NONE);
        assertThat(growth(1_000L, 2_000L)).isEqualTo(NONE);
        assertThat(growth(new Plain(TWO, 1), new Plain(TWO, 2))).isEqualTo(NONE);
        assertThat(growth(new Pair(null, "long"), new Pair(Instant.EPOCH, "new"))).isEqualTo(NONE);
        assertThat(growth(new Pair(BigDecimal.ONE, GROWS), new Pair(BigDecimal.TEN, NONE)))
                .isEqualTo(NONE);
    }

    @Test
    void whatMayHideGrowthIsUnknown() {
        assertThat(growth(ONE, ONE.plus("a", "a longer value"))).isEqualTo(UNKNOWN);
        assertThat(growth(Map.of("a", ONE), Map.of("a", TWO))).isEqualTo(UNKNOWN);
        assertThat(growth("text", "text and more")).isEqualTo(UNKNOWN);
        assertThat(growth(new BitSet(), BitSet.valueOf(new long[] {1}))).isEqualTo(UNKNOWN);
        assertThat(growth(new Pair(ONE, TWO), new Pair(TWO, ONE))).isEqualTo(UNKNOWN);
        assertThat(growth(new Pair(TWO, null), new Pair(ONE, new Pair(TWO, TWO))))
                .isEqualTo(UNKNOWN);
    }

    /** As when an order is removed, and the stock of its item is updated. */
    @Test
    void aRemovalOutweighsAReplacedValue() {
        assertThat(growth(new Pair(TWO, ONE), new Pair(ONE, ONE.plus("a", "9"))))
                .isEqualTo(SHRINKS);
    }

    @Test
    void cyclesLongChainsAndFailuresAreUnknown() {
        Plain one = new Plain(null, 1);
        Plain other = new Plain(one, 2);
        one.items = other;
        assertThat(growth(one, other)).isEqualTo(UNKNOWN);

        Pair chain = null;
        for (int i = 0; i < 100_000; i++) chain = new Pair(i, chain);
        assertThat(growth(chain, new Pair(0, chain))).isEqualTo(UNKNOWN);

        IntSupplier failing =
                () -> {
                    throw new AssertionError("no size");
                };
        assertThat(growth(ONE, new Unreadable(failing))).isEqualTo(UNKNOWN);
    }
}
