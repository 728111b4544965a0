package io.ringfence.internal.replica.memory;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class NodeHeapTest {
    /** Takes all that it is lent. */
    private static final class Greedy implements NodeHeap.Borrower {
        private long bytes;

        @Override
        public long borrowedBytes() {
            return bytes;
        }

        @Override
        public void lend(long spareBytes) {
            bytes += spareBytes;
        }

        @Override
        public void giveBack() {
            bytes = 0;
        }
    }

    @Test
    void aCacheBorrowsBelowTheFirstMarkAndGivesBackAboveIt() {
        NodeHeap heap = new NodeHeap(70);
        Greedy cache = new Greedy();
        heap.lendTo(cache);
        heap.assumePercent(49);
        assertThat(cache.borrowedBytes())
                .isPositive()
                .isLessThan(Runtime.getRuntime().maxMemory() / 2);

        heap.assumePercent(51);
        assertThat(cache.borrowedBytes()).isZero();

        heap.lendTo(cache);
        assertThat(cache.borrowedBytes()).isZero();
    }
}
