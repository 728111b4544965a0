package io.ringfence.protocol.internal.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.BitSet;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class ChunkRangesTest {
    @Test
    void rangesAgreeWithASetOfBitsAndRejectOverlaps() {
        SplittableRandom chance = new SplittableRandom(1);
        BitSet bits = new BitSet();
        ChunkRanges ranges = ChunkRanges.NONE;
        for (int i = 0; i < 200; i++) {
            int first = chance.nextInt(100);
            int count = chance.nextInt(5);
            ChunkRanges before = ranges;
            if (bits.get(first, first + count).isEmpty()) {
                ranges = ranges.plus(first, count);
                bits.set(first, first + count);
            } else {
                assertThatIllegalArgumentException().isThrownBy(() -> before.plus(first, count));
            }
            assertThat(ranges.size()).isEqualTo(bits.cardinality());
            for (int chunk = 0; chunk < 110; chunk++) {
                assertThat(ranges.nextMissing(chunk)).isEqualTo(bits.nextClearBit(chunk));
                assertThat(ranges.contains(chunk)).isEqualTo(bits.get(chunk));
            }
        }
    }

    @Test
    void rangesThatTouchBecomeOne() {
        assertThat(ChunkRanges.first(2).plus(5, 3).plus(2, 3)).isEqualTo(ChunkRanges.first(8));
    }
}
