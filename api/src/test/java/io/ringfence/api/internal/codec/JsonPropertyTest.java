package io.ringfence.api.internal.codec;

import static io.ringfence.api.internal.codec.Samples.bytes;
import static io.ringfence.api.internal.codec.Samples.text;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.ringfence.api.internal.codec.Samples.Left;
import io.ringfence.api.internal.codec.Samples.Pair;
import io.ringfence.api.internal.codec.Samples.Right;
import io.ringfence.api.internal.values.Difference;
import io.ringfence.api.internal.values.Order;
import io.ringfence.internal.legacy.FirstJson;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Random values of random types are read back equal, in the same order and with the same bytes.
 * Only a value of a type that the manual excludes may be rejected instead. {@code -Dseed=7} runs
 * one seed, {@code -Dseeds=100000} more of them.
 */
@Tag("seeded")
class JsonPropertyTest {
    private static final int VALUES_OF_A_TYPE = 4;

    @Test
    void aValueRoundTripsOrIsRejectedWhenItIsEncoded() {
        Long only = Long.getLong("seed");
        long last = only == null ? Long.getLong("seeds", 100) : only;
        int rejected = 0;
        for (long seed = only == null ? 1 : only; seed <= last; seed++) {
            RandomTypes.Drawn drawn = new RandomTypes(seed).root();
            try {
                for (int i = 0; i < VALUES_OF_A_TYPE; i++) rejected += comesBack(drawn) ? 0 : 1;
            } catch (RuntimeException | AssertionError e) {
                throw new AssertionError("-Dseed=" + seed + ": " + drawn.type().toCanonical(), e);
            }
        }
        if (only == null) assertThat(rejected).as("rejected values").isPositive();
    }

    private static boolean comesBack(RandomTypes.Drawn drawn) {
        JsonType<Object> type =
                JsonType.of(JsonMappers.PLAIN, JsonForm.WITHOUT_EMPTY, drawn.type());
        Object value = drawn.values().get();
        byte[] bytes;
        try {
            bytes = type.writeChecked(value);
        } catch (IllegalArgumentException e) {
            if (drawn.supported()) throw e;
            return false;
        }
        if (drawn.supported()) assertThat(TypeWalk.problems(type, "the value")).isEmpty();
        Object read = type.read(bytes);
        assertSame(value, read);
        assertThat(text(type.write(read))).isEqualTo(text(bytes));
        if (drawn.supported()) {
            assertSame(value, type.readExactly(new String(type.whole().write(value), UTF_8)));
        }
        JsonSnapshots<Object> snapshots = new JsonSnapshots<>(type);
        snapshots.verify(value, snapshots.encode(value));
        if (drawn.supported()) isReadAsByEarlierBuilds(new FirstJson<>(type), type, value);
        return true;
    }

    /** A value that the first format reads back is read back from its bytes in both formats. */
    private static void isReadAsByEarlierBuilds(
            FirstJson<Object> first, JsonType<Object> current, Object value) {
        if (catchThrowable(() -> Difference.require(value, first.read(first.write(value, 1))))
                != null) return;
        assertSame(value, first.lenient().read(first.write(value, 1)));
        assertSame(value, current.read(first.write(value, 1)));
    }

    /** Avoids {@link Difference} and {@link Order}, which are under test as well. */
    private static void assertSame(Object written, Object read) {
        if (written instanceof Pair<?, ?> pair) {
            assertSame(pair.first(), ((Pair<?, ?>) read).first());
            assertSame(pair.second(), ((Pair<?, ?>) read).second());
        } else if (written instanceof Left<?, ?> left) {
            assertSame(left.value(), ((Left<?, ?>) read).value());
        } else if (written instanceof Right<?, ?> right) {
            assertSame(right.value(), ((Right<?, ?>) read).value());
        } else if (written instanceof Optional<?> optional) {
            assertSame(optional.orElse(null), ((Optional<?>) read).orElse(null));
        } else if (written instanceof Map<?, ?> map) {
            Map<?, ?> other = (Map<?, ?>) read;
            assertThat((Object) Set.copyOf(other.keySet())).isEqualTo(Set.copyOf(map.keySet()));
            if (hasOrder(map)) assertSame(List.copyOf(map.keySet()), List.copyOf(other.keySet()));
            map.forEach((key, value) -> assertSame(value, other.get(key)));
        } else if (written instanceof Collection<?> elements && hasOrder(elements)) {
            assertThat((Collection<?>) read).hasSameSizeAs(elements);
            assertThat(read instanceof Set).isEqualTo(written instanceof Set);
            Iterator<?> others = ((Collection<?>) read).iterator();
            elements.forEach(element -> assertSame(element, others.next()));
        } else {
            assertThat(read).isEqualTo(written);
        }
    }

    private static boolean hasOrder(Object container) {
        return container instanceof List
                || container instanceof Queue
                || container.getClass().getName().matches(".*\\.(Linked|Ordered|Tree|Coll).*");
    }
}
