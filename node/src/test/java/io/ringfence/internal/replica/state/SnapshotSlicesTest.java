package io.ringfence.internal.replica.state;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.api.SnapshotCodec;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Decoding a state for which the heap has no room. */
class SnapshotSlicesTest {
    private static final int MIB = 1 << 20;
    private static final HeapBudget FULL = new HeapBudget(4 * MIB, 0, 4 * MIB, false);
    private static final List<Integer> STATE = IntStream.range(0, 1_000).boxed().toList();

    private final Set<Integer> decoded = new HashSet<>();
    private int largestState;

    /** A count, and then a record for each number. */
    private final class Counted implements SnapshotCodec<List<Integer>> {
        @Override
        public Iterator<byte[]> encode(List<Integer> state) {
            return Stream.concat(Stream.of(state.size()), state.stream())
                    .map(number -> number.toString().getBytes(UTF_8))
                    .iterator();
        }

        @Override
        public List<Integer> decode(Iterator<byte[]> records) {
            int count = number(records.next());
            List<Integer> state = new ArrayList<>();
            while (state.size() < count) {
                int number = number(records.next());
                state.add(number);
                decoded.add(number);
                largestState = Math.max(largestState, state.size());
            }
            return state;
        }

        private int number(byte[] record) {
            return Integer.parseInt(new String(record, UTF_8));
        }
    }

    private final Counted codec = new Counted();

    @Test
    void everyRecordIsDecodedAndFewAtATime() {
        SnapshotSlices.decode(codec, codec.encode(STATE), FULL);

        assertThat(decoded).containsExactlyInAnyOrderElementsOf(STATE);
        assertThat(largestState).isLessThan(STATE.size() / 4);
    }

    @Test
    void anUnreadableRecordIsFound() {
        List<byte[]> records = new ArrayList<>();
        codec.encode(STATE).forEachRemaining(records::add);
        records.set(777, "seven".getBytes(UTF_8));

        assertThatThrownBy(() -> SnapshotSlices.decode(codec, records.iterator(), FULL))
                .isInstanceOf(SnapshotVerifier.Unverifiable.class)
                .hasMessageContaining("seven");
    }

    @Test
    void aRecordThatDoesNotFitIsNotDecoded() {
        Iterator<byte[]> records = List.of(new byte[MIB]).iterator();

        assertThatThrownBy(() -> SnapshotSlices.decode(codec, records, FULL))
                .hasCauseInstanceOf(HeapBudget.Exhausted.class);
    }

    @Test
    void aDecoderThatExpandsItsRecordsIsStopped() {
        List<byte[]> retained = new ArrayList<>();
        Consumer<Iterator<byte[]>> expanding =
                records -> records.forEachRemaining(record -> retained.add(new byte[10_000]));
        assertThat(FULL.fits(4L * STATE.size())).isTrue();

        assertThatThrownBy(() -> FULL.guarding(expanding).accept(codec.encode(STATE)))
                .isInstanceOf(HeapBudget.Exhausted.class);
        assertThat(retained).hasSizeLessThan(10);
    }

    @Test
    void aCopyNeverTakesTheHeapAboveTheFullMark() {
        assertThat(new HeapBudget(1_000 * MIB, 0, 200 * MIB, false).fits(30 * MIB)).isTrue();
        assertThat(new HeapBudget(1_000 * MIB, 400 * MIB, 200 * MIB, false).fits(30 * MIB))
                .isFalse();
    }

    @Test
    void aCopyIsNoLargerThanWhatTheHeapHoldsAlready() {
        HeapBudget room = new HeapBudget(1_000 * MIB, 700 * MIB, 150 * MIB, false);

        assertThat(room.fits(100 * MIB)).isFalse();
        assertThat(room.forCopy().fits(100 * MIB)).isTrue();
    }
}
