package io.ringfence.api.internal.codec;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.ringfence.api.internal.values.Difference;
import java.util.Arrays;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * For random types and random changes, also in place, the bytes are those of encoding the whole
 * value, and the kept value behaves like a decoded one. {@code -Dseed=7} runs one seed, {@code
 * -Dseeds=100000} more of them.
 */
@Tag("seeded")
class KnownJsonPropertyTest {
    private static final int CHANGES = 12;
    private static final byte[] NO_PREFIX = {};

    private long copiedBytes;
    private long allBytes;
    private int changedInPlace;

    @Test
    void theBytesOfAChangeAreThoseOfTheWholeValue() {
        Long only = Long.getLong("seed");
        long last = only == null ? Long.getLong("seeds", 100) : only;
        for (long seed = only == null ? 1 : only; seed <= last; seed++) {
            RandomTypes random = new RandomTypes(seed, 9);
            RandomTypes.Drawn drawn = random.root();
            try {
                follow(random, drawn, seed);
            } catch (RuntimeException | AssertionError e) {
                throw new AssertionError("-Dseed=" + seed + ": " + drawn.type().toCanonical(), e);
            }
        }
        if (only != null) return;
        assertThat(copiedBytes).as("copied bytes").isGreaterThan(allBytes / 2);
        assertThat(changedInPlace).as("changes in place").isPositive();
    }

    private void follow(RandomTypes random, RandomTypes.Drawn drawn, long seed) {
        JsonType<Object> type =
                JsonType.of(JsonMappers.PLAIN, JsonForm.WITHOUT_EMPTY, drawn.type());
        Object first = drawn.values().get();
        if (catchThrowable(() -> type.writeChecked(first)) != null) return;
        KnownJson<Object> known = decoded(type, type.write(first));
        for (int step = 0; step < CHANGES; step++) {
            known.prepareChange();
            random.reseed(seed * CHANGES + step);
            Object expected = drawn.change().apply(type.read(known.bytes()));
            random.reseed(seed * CHANGES + step);
            Object changed = drawn.change().apply(known.value());
            if (!known.isIntact()) changedInPlace++;
            else assertThat(text(type.write(known.value()))).isEqualTo(text(known.bytes()));

            Optional<KnownJson<Object>> next = known.next(changed);

            if (catchThrowable(() -> type.writeChecked(changed)) != null) {
                assertThat(next).as("a value that is not read back").isEmpty();
                return;
            }
            if (next.isEmpty() && !drawn.supported()) return;
            byte[] bytes = next.orElseThrow().bytes();
            assertThat(text(bytes)).isEqualTo(text(type.write(changed)));
            assertThat(text(bytes))
                    .as("without the kept value")
                    .isEqualTo(text(type.write(expected)));
            assertThat(Difference.between(type.read(bytes), next.get().value())).isEmpty();
            assertThat(next.get().isIntact()).isTrue();
            count(known.bytes(), next.get());
            known = step % 5 == 4 ? decoded(type, bytes) : next.get();
        }
    }

    private void count(byte[] before, KnownJson<Object> after) {
        int[] copies = after.copies();
        for (int i = 0; i < copies.length; i += 3) {
            int length = copies[i + 2];
            assertThat(Arrays.copyOfRange(after.bytes(), copies[i], copies[i] + length))
                    .isEqualTo(Arrays.copyOfRange(before, copies[i + 1], copies[i + 1] + length));
            copiedBytes += length;
        }
        allBytes += after.bytes().length;
    }

    private static KnownJson<Object> decoded(JsonType<Object> type, byte[] bytes) {
        return KnownJson.of(type, NO_PREFIX, bytes, type.read(bytes)).orElseThrow();
    }

    private static String text(byte[] json) {
        return new String(json, UTF_8);
    }
}
